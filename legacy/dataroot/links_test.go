//go:build unix

package dataroot_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
)

func TestCheckFindsWrongLinks(t *testing.T) {
	t.Parallel()
	unknown := strings.Repeat("1", 64)
	for want, change := range map[string]func(*record.Record){
		"":              func(*record.Record) {},
		"broken-link":   func(r *record.Record) { must(t, r.SetLink(unknown)) },
		"link-mismatch": func(r *record.Record) { r.Set(record.KeyLink, record.Text(unknown)) },
	} {
		var chain, index bytes.Buffer
		w := chainfile.NewWriter(&chain, &index, io.Discard)
		previous := strings.Repeat("0", 64)
		for n := range 2 {
			r, err := record.Parse(ledgertest.Minted(t, n, 4))
			must(t, err)
			must(t, r.SetLink(previous))
			previous, err = r.ComputeLink(previous)
			must(t, err)
			if n == 1 {
				change(r)
			}

			packed, err := r.Normal()
			must(t, err)
			header, err := r.Header()
			must(t, err)
			must(t, w.Add(header.String(), packed))
		}
		must(t, w.Flush())

		dir, o := smallRoot(t, 1)
		o.chain = chain.Bytes()
		o.index = index.Bytes()
		o.write(t, dir)

		got := ""
		_, findings := check(t, dir)
		for _, f := range findings {
			got += string(f.Reason)
		}
		if got != want {
			t.Errorf("got %v, want %q", findings, want)
		}
	}
}
