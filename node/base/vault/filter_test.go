package vault

import (
	"errors"
	"fmt"
	"testing"
)

func TestFilterAmong(t *testing.T) {
	t.Parallel()
	const size = 1002 // one full chunk, and two entries
	names := make([]string, size)
	for i := range names {
		names[i] = fmt.Sprint("Person ", i)
	}
	closeVault := func(t *testing.T, v *Vault, _ []Entry) { must(t, v.Close()) }

	tests := []struct {
		name string
		// before runs before the iteration, and during after its first entry.
		before, during func(*testing.T, *Vault, []Entry)
		stopAfter      int
		want           int
		wantErr        error
	}{
		{name: "every kept entry is yielded", want: size - 1},
		{name: "the caller can stop early", stopAfter: 2, want: 2},
		{
			name: "an entry that is added meanwhile is not yielded",
			during: func(t *testing.T, v *Vault, _ []Entry) {
				_, err := v.Put(t.Context(), people("Late")...)
				must(t, err)
			},
			want: size - 1,
		},
		{
			name: "an entry that is forgotten before its chunk is read is skipped",
			during: func(t *testing.T, v *Vault, entries []Entry) {
				_, err := v.Forget(t.Context(), entries[size-1].ID)
				must(t, err)
			},
			want: size - 2,
		},
		{name: "a closed vault yields only an error", before: closeVault, wantErr: ErrLocked},
		{name: "an error follows the chunk that was read already", during: closeVault, want: 1000, wantErr: ErrLocked},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			v, _, entries := made(t, names...)
			if tt.before != nil {
				tt.before(t, v, entries)
			}

			var got int
			var gotErr error
			allButFirst := func(h *memEntry) bool { return h.id != entries[0].ID }
			for e, err := range v.filter(allButFirst) {
				if gotErr = err; err != nil {
					continue
				}
				got++
				if e.ID != entries[got].ID {
					t.Fatalf("entry %d is %q, want %q", got, e.Person.Name, names[got])
				}
				if got == 1 && tt.during != nil {
					tt.during(t, v, entries)
				}
				if got == tt.stopAfter {
					break
				}
			}
			if got != tt.want || !errors.Is(gotErr, tt.wantErr) {
				t.Errorf("got %d entries and %v, want %d and %v", got, gotErr, tt.want, tt.wantErr)
			}
		})
	}
}
