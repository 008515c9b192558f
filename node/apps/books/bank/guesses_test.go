package bank

import (
	"slices"
	"testing"
)

func TestImportAsksInsteadOfGuessing(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		file   string
		number string
		want   []string // the amounts after each answer
	}{
		"no signs": {
			file: "Date,Description,Amount\n2026-11-13,Rent,5.00\n",
			want: []string{"11-13=500", "11-13=-500"},
		},
		"no decimals": {
			file: "Date,Description,Amount\n2026-11-13,Rent,-1250\n",
			want: []string{"11-13=-125000", "11-13=-1250"},
		},
		"another account": {
			file:   "<OFX>" + ofxStatement("12344711", "SAVINGS", "-3.00") + "</OFX>",
			number: "0815",
			want:   []string{"11-13=-300"},
		},
		"a number that selects nothing": {
			file:   "Date,Description,Amount,Pot\n2026-11-13,Rent,-1.00,12344711\n2026-11-14,Paint,-2.00,12340815\n",
			number: "4711",
			want:   []string{"11-13=-100", "11-13=-100 11-14=-200"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := Mapping{Review: true, Number: c.number}
			var got []string
			for _, choice := range mustAsk(t, c.file, m).Choices {
				got = append(got, amounts(mustRead(t, c.file, m.With(choice.Answer))))
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("the answers book %q, want %q", got, c.want)
			}
		})
	}

	// A number that is remembered from another export must not stop a file without accounts.
	mustRead(t, "Date,Description,Amount\n2026-11-13,Rent,-5.00\n", Mapping{Review: true, Number: "4711"})
}
