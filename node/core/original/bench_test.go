package original

import (
	"context"
	"fmt"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
)

// BenchmarkPut takes votes as a client of the original server sends them, in a ballot that is open: all that is done
// with each but signing it and writing it to the disk.
func BenchmarkPut(b *testing.B) {
	p := newParty(b, 1)
	must(b, p.users.Add(b.Context(), "anna", "pw", 0))
	u, err := p.users.User(b.Context(), "anna")
	must(b, err)
	ballot := ""
	for _, pairs := range [][]string{{"Action", "define", "title", "Board", "uuid", "u-1"}, {"Action", "open"}} {
		if ballot != "" {
			pairs = append(pairs, "ballot", ballot)
		}
		out, err := p.WriteOne(b.Context(), records.Input{Kind: "ballot", Text: ledgertest.Fresh(b, ledgertest.Texts(pairs...))})
		must(b, err)
		if ballot == "" {
			ballot = out.ContentID.String()
		}
	}
	stored := func(_ context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
		return func(context.Context) []store.Appended { return make([]store.Appended, len(drafts)) }, nil
	}
	p.Writer = admission.NewWriter(p.s.Genesis(), stored, authority.Operator()).Serving(admission.NewDesk(p.s, ledgertest.Origin("alice")))
	l := p.ledger()
	ctx := legacy.WithRequester(b.Context(), legacy.Requester{User: legacy.User{Name: u.Name, Generation: u.Generation}})
	vote := ledgertest.Fresh(b, ledgertest.Texts("buuid", "u-1", "nuuid", "v1", "vprim", "Yes", "name", "None", "ndob", "0000/00/00", "vnotes", fmt.Sprintf("%200d", 1)))
	b.ReportAllocs()
	for b.Loop() {
		must(b, l.Put(ctx, "vote", vote, 0))
	}
}
