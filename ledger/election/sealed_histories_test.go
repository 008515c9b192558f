package election_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// TestSealedAgreement is [TestAgreement] for sealed ballots.
func TestSealedAgreement(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	opened := 0
	for seed := range histories(t, 16) {
		h := newSealed(seed, 35, seed%2 == 1)
		agreement(t, seed, h)
		if n := h.countIn(h.ballot, h.everything()); n != nil && n.isOpen() {
			opened++
		}
	}
	if opened == 0 && ledgertest.SeedStride == 1 && !testing.Short() {
		t.Error("no history has a count that was opened")
	}
}

// sealedSeeded makes the history of a sealed ballot, whose registrar writes one history. Its trustees make
// the key first, and open the count in the end.
func sealedSeeded(seed uint64, steps int) *history { return newSealed(seed, steps, false) }

func newSealed(seed uint64, steps int, statutes bool) *history {
	h := &history{choose: rand.New(rand.NewPCG(seed, 18)), sealed: true, statutes: statutes}
	h.people()
	h.configure()
	h.registrar.honest = true
	h.registrarActs(h.registrar, 0)
	h.makeKey()
	for i := range steps {
		h.step(h.parties[h.choose.IntN(len(h.parties))], i, steps)
		if h.choose.IntN(2) == 0 {
			h.step(h.registrar, i, steps)
		}
	}
	h.wrapUp()
	h.openCount()
	return h
}

// seal makes the ballot that was configured a sealed one.
func (h *history) seal() {
	named := h.genesis.Members
	if h.open {
		named = h.genesis.Cosigners
	}
	trustees := []any{}
	for _, o := range named[:2+h.choose.IntN(min(len(named), 4)-1)] {
		trustees = append(trustees, o)
	}
	h.config["sealed"] = map[string]any{"trustees": trustees, "threshold": int64(len(trustees)/2 + 1)}
	h.config["voters"], h.config["desks"], h.config["original"], h.config["rules"] = "card", []any{}, int64(0), int64(2)
	h.config["overwrite"] = int64(h.choose.IntN(3))
}

func (h *history) trustees() (all []*party) {
	for _, o := range texts(h.config["sealed"].(map[string]any)["trustees"]) {
		all = append(all, h.parties[slices.IndexFunc(h.parties, func(p *party) bool { return p.name == o })])
	}
	return all
}

// makeKey lets the trustees make a key, some of them twice.
func (h *history) makeKey() {
	var named, before []any
	for _, round := range [][2]string{{"key-offer", ""}, {"key-deal", "offers"}, {"key-ready", "deals"}} {
		var must []*item
		for _, p := range h.trustees() {
			must = append(must, p.tips[0])
		}
		named, before = nil, named
		for i, p := range h.trustees() {
			variants := []int64{0}
			if h.percent(15) {
				variants = append(variants, 1)
			}
			for _, variant := range variants {
				payload := h.fresh(round[0], "trustee", int64(i+1), "variant", variant)
				if round[1] != "" {
					payload[round[1]] = before
				}
				e := h.put(p, "ballot", payload, must...)
				if len(named) == i {
					named = append(named, contentOf(e))
				}
			}
		}
	}
	h.ready = named
}

// opening makes what opens the ballot; that of a sealed one names the key, once in a while another.
func (h *history) opening(number, weight int64) map[string]any {
	payload := h.fresh("open", "number", number, "weight", weight)
	if !h.sealed {
		return payload
	}
	payload["ready"], payload["election"] = h.ready, "right"
	switch h.choose.IntN(12) {
	case 0:
		payload["election"] = "another"
	case 1:
		payload["ready"] = h.ready[1:]
	case 2:
		payload["ready"] = append(slices.Clone(h.ready[1:]), h.ready[0])
	}
	return payload
}

// keyed returns what the opening of a sealed ballot has to see.
func (h *history) keyed() (must []*item) {
	if h.sealed {
		for _, p := range h.trustees() {
			must = append(must, p.tips[0])
		}
	}
	return must
}

// sealedChoices makes a sealed vote, few of them with proofs that do not hold, or of another card.
func (h *history) sealedChoices(reg *item) map[string]any {
	choices := map[string]any{}
	for _, q := range h.config["questions"].([]any) {
		q := q.(map[string]any)
		least, most := max(q["min"].(int64), 1), q["max"].(int64)
		if options := q["options"].([]any); !h.percent(20) {
			choices[q["id"].(string)] = options[:least+int64(h.choose.IntN(int(most-least)+1))]
		}
	}
	card, _ := reg.Payload["card"].(string)
	sealed := map[string]any{"card": card, "choices": choices, "proofs": "hold"}
	switch h.choose.IntN(12) {
	case 0:
		sealed["proofs"] = "fail"
	case 1:
		sealed["card"] = "of somebody else"
	}
	return sealed
}

// openCount lets trustees give shares of the sum of the last close, few of them wrong, and some too few.
func (h *history) openCount() {
	closes := h.validCloses()
	if len(closes) == 0 {
		return
	}
	votes := closes[0].votes()
	for i, p := range h.trustees() {
		if h.percent(85) {
			by := p
			if h.percent(20) {
				by = h.anyParty()
			}
			h.put(by, "ballot", h.fresh("count-share", "trustee", int64(i+1), "variant", int64(0), "votes", votes, "proofs", pick(h, "hold", "hold", "hold", "hold", "fail")))
		}
	}
	var must []*item
	for _, p := range h.parties {
		must = append(must, p.tips[0])
	}
	h.put(h.registrar, "witness", nil, must...)
}

// trusteesOf returns the trustees of a sealed ballot.
func (x *real) trusteesOf(payload map[string]any) *electiontest.Trustees {
	x.tb.Helper()
	t := x.trustees[payload["ballot"].(string)]
	if t == nil {
		x.tb.Fatalf("no trustees are known for %v", payload)
	}
	return t
}

// trusteeSays makes what a trustee says.
func (x *real) trusteeSays(e *item) *record.Dict {
	x.tb.Helper()
	p, t := e.Payload, x.trusteesOf(e.Payload)
	number, variant := int(p["trustee"].(int64)), uint64(p["variant"].(int64))
	var offers []sealed.Offer
	ids := func(key string) (ids []record.ContentID) {
		for _, label := range texts(p[key]) {
			ids = append(ids, x.content(label))
		}
		return ids
	}
	offered := func(labels []string) {
		for _, label := range labels {
			offers = append(offers, x.said[label].(ceremony.Offer).Offer)
		}
	}
	var says ceremony.Statement
	switch p["Action"] {
	case "key-offer":
		says = t.Offer(number, variant)
	case "key-deal":
		offered(texts(p["offers"]))
		says = t.Deal(number, variant, ids("offers"), offers)
	case "key-ready":
		var deals []sealed.Deal
		for _, label := range texts(p["deals"]) {
			deals = append(deals, x.said[label].(ceremony.Deal).Deal)
		}
		offered(x.offersOf[texts(p["deals"])[0]])
		says = t.Ready(number, variant, ids("deals"), offers, deals)
	case "count-share":
		share := t.Share(number, variant, x.sumOf(p))
		if p["proofs"] != "hold" {
			flip(share.Share.Share)
		}
		says = share
	}
	x.said[contentOf(e)], x.offersOf[contentOf(e)] = says, texts(p["offers"])
	return says.Payload(x.content(p["ballot"].(string)))
}

// sumOf adds up the votes that a share is of.
func (x *real) sumOf(p map[string]any) *sealed.Sum {
	x.tb.Helper()
	sum := x.trusteesOf(p).Election.NewSum()
	for _, v := range p["votes"].([]any) {
		vote := v.(map[string]any)
		weight, _ := number(vote["weight"])
		if err := sum.Add(x.sealedVote(map[string]any{"ballot": p["ballot"], "sealed": vote["sealed"], "n": vote["n"]}), weight); err != nil {
			x.tb.Fatal(err)
		}
	}
	return sum
}

// sealedVote encrypts choices, the same ones always to the same bytes.
func (x *real) sealedVote(p map[string]any) []byte {
	x.tb.Helper()
	said := p["sealed"].(map[string]any)
	key := canonical([]any{p["ballot"], p["n"], said})
	if vote, made := x.votes[key]; made {
		return vote
	}
	t, choices := x.trusteesOf(p), chosen(said["choices"])
	plain := make([][]bool, len(t.Ballot.Questions))
	for i, q := range t.Ballot.Questions {
		plain[i] = make([]bool, len(q.Options))
		for n := range choices[fmt.Sprint("q", i)] { // which are the first ones
			plain[i][n] = true
		}
	}
	n, _ := number(p["n"])
	vote, _, err := t.Election.Encrypt(cardKey(said["card"].(string)), uint64(n), plain, ledgertest.NewRand(0))
	if err != nil {
		x.tb.Fatal(err)
	}
	if said["proofs"] != "hold" {
		flip(vote)
	}
	x.votes[key] = vote
	return vote
}

func (x *real) sealedBallot(p map[string]any) map[string]any {
	said := p["sealed"].(map[string]any)
	return map[string]any{"threshold": said["threshold"], "trustees": renamed(said["trustees"], func(o string) string { return ledgertest.Origin(o).String() })}
}

func (x *real) electionOf(p map[string]any) string {
	if p["election"] != "right" {
		return ledger.Hash{1}.String()
	}
	return x.trusteesOf(p).Election.Hash().String()
}
