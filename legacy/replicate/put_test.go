package replicate_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
	"pyvnode/legacy/replicate"
)

func TestPutAddsProofOfWork(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	server := inMemory(t)
	x := newExchange()
	x.set("a:1", server.listener)
	conn, err := client.Dial(ctx, "a:1", client.Options{Dial: x.dial})
	must(t, err)
	defer conn.Close()
	must(t, conn.StartSession(ctx))
	must(t, conn.Login(ctx, "bob", "pw"))

	for i, c := range []struct {
		name    string
		change  func(*record.Record)
		refusal string
	}{
		{"from a client", func(*record.Record) {}, ""},
		{"replicated", func(r *record.Record) { r.Set(record.KeyReplicated, record.NewInt(1)) }, ""},
		{"linked", func(r *record.Record) { must(t, r.SetLink(strings.Repeat("a", 64))) }, "_Link"},
		{"false proof", func(r *record.Record) { r.Set(record.KeyProof, record.Text(strings.Repeat("a", 64))) }, "Insufficient"},
	} {
		weak, err := record.Parse(ledgertest.Minted(t, i, 1))
		must(t, err)
		c.change(weak)

		err = replicate.Put(ctx, conn, "vote", weak.Dict())
		if c.refusal != "" {
			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got %v, want a refusal with %q", c.name, err, c.refusal)
			}
			continue
		}
		must(t, err)

		stored, err := server.ledger.At(ctx, "vote", uint64(i))
		must(t, err)
		_, facts, err := record.Check(stored.Packed, record.DefaultStrength)
		must(t, err)
		if id, _ := weak.ContentID(); id != facts.ContentID {
			t.Errorf("%s: the content ID changed from %v to %v", c.name, id, facts.ContentID)
		}
	}
}

func TestPutNamesNonASCIITextAsTheCause(t *testing.T) {
	t.Parallel()
	const badHash = "Error on block hash."
	const noCodePage = `on processing request. 'charmap' codec can't encode character '\u20ac'`

	for _, c := range []struct {
		text    string
		answer  string
		altered bool
		named   bool
	}{
		{text: "Núñez", answer: badHash, named: true},
		{text: "5 €", answer: noCodePage, named: true},
		{text: "Nunez", answer: badHash},
		{text: "Núñez", answer: badHash, altered: true},
	} {
		r, err := record.Parse(ledgertest.Minted(t, 0, 1))
		must(t, err)
		r.Set("name", record.Text(c.text))
		minter := record.Minter{Strength: 1}
		must(t, minter.Mint(t.Context(), r))
		if c.altered {
			r.Set("name", record.Text(c.text+"!"))
		}

		target := newShelf()
		target.answer = c.answer
		err = replicate.Put(t.Context(), target, "vote", r.Dict())
		if err == nil || strings.Contains(err.Error(), "non-ASCII") != c.named {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
