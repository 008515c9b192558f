package bank

import (
	"reflect"
	"testing"
)

func TestAddedReadingsKeepOwnAnswers(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	own, theirs := []byte("own"), []byte("theirs")
	for _, r := range []Readings{
		{map[string]Mapping{"bank": {Decimal: ","}}, map[string][]byte{"a.json": own}},
		{map[string]Mapping{"bank": {Decimal: ".", Out: "-"}, "cash": {}}, map[string][]byte{"a.json": theirs, "b.json": theirs}},
	} {
		if err := r.AddTo(dir); err != nil {
			t.Fatal(err)
		}
	}
	if err := (Readings{Profiles: map[string][]byte{"../config.json": theirs}}).AddTo(dir); err == nil {
		t.Error("a profile outside its directory was accepted")
	}
	want := Readings{map[string]Mapping{"bank": {Decimal: ",", Out: "-"}}, map[string][]byte{"a.json": own, "b.json": theirs}}
	if got, err := LoadReadings(dir); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}
