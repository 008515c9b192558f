package change

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/model"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records/intake"
)

// replay takes a model's steps on the nodes of a sim. Each node receives only the entries that its
// step needs, with their pasts.
type replay struct {
	*sim
	m         *model.Handover
	entries   map[ledger.Hash]*ledger.Entry // all that were signed
	made      map[stepKey]*ledger.Entry
	proposals [2]*handover.Proposal
	cuts      map[int]*replayedCut
	named     int // by R7

	members *ledgertest.Network // the logs of two members that do not sign
	record  *ledger.Entry
}

// stepKey identifies an entry. of is a proposal or, for a signature, a cut.
type stepKey struct {
	signer int
	action model.Action
	of     int
}

type replayedCut struct {
	proposal int
	digest   ledger.Hash
	file     []byte
}

func newReplay(t *testing.T, m *model.Handover) *replay {
	r := &replay{
		sim:     newSim(t, "a b c d"[:2*m.Signers-1]),
		m:       m,
		entries: map[ledger.Hash]*ledger.Entry{},
		made:    map[stepKey]*ledger.Entry{},
		cuts:    map[int]*replayedCut{},
	}

	doc := r.genesis.GenesisDoc
	doc.Members = append(slices.Clone(doc.Members), ledgertest.Origin("writer"), ledgertest.Origin("filler"))
	r.genesis = ledgertest.Genesis(t, doc)
	for _, n := range r.nodes {
		r.rewind(n, nil)
		n.restored = false
	}
	r.members = ledgertest.NewNetwork(t, r.genesis)
	r.record = r.put("writer")

	if !m.Rivals {
		r.take(model.HandoverStep{Action: model.Propose})
		for i := 1; i < m.Signers; i++ {
			r.take(model.HandoverStep{Signer: i, Action: model.Approve})
		}
	}
	return r
}

// put returns a new entry of a member.
func (r *replay) put(member string) *ledger.Entry {
	e := r.members.PutDraft(member, r.note())
	r.entries[e.Hash] = e
	return e
}

// replayTrace returns the claims that the real parties have broken at the end of a trace. followed is
// false if they rightly refuse one of its steps; see [replay.knowsMore].
func replayTrace(t *testing.T, m *model.Handover, trace []model.HandoverStep) (broken []model.Claim, followed bool) {
	r := newReplay(t, m)
	for _, step := range trace {
		if !r.take(step) {
			t.Logf("not replayed beyond %q: the real node knows more than the model assumes", step)
			return nil, false
		}
	}

	end := model.After(m, trace)
	var certified model.Set
	kept := true
	for c := range r.cuts {
		if r.certified(c) {
			certified |= 1 << c
			kept = kept && r.backsRecord(c)
		}
		if end.Keeps(c) && !r.backsRecord(c) {
			t.Errorf("cut %d does not back the record:\n%s", c, describeTrace(trace))
		}
	}
	if certified != m.Certified(end) {
		t.Errorf("certified are the cuts %b, and in the model %b", certified, m.Certified(end))
	}
	if certified.Len() > 1 {
		broken = append(broken, model.OneSuccessor)
	}
	if !kept && (r.recordConfirmed(nil) || r.recordConfirmed(r.each(model.Seal, 0))) {
		broken = append(broken, model.KeepsConfirmed)
	}
	if !r.canFinish() {
		broken = append(broken, model.CanFinish)
	}
	return broken, true
}

// deliver gives a store entries with their pasts, and the evidence of any fork among them.
func (r *replay) deliver(to *store.Store, entries ...*ledger.Entry) {
	ctx := r.t.Context()
	for _, e := range entries {
		if e == nil {
			continue
		}
		if _, err := to.Exact(ctx, store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}, e.Hash); err == nil {
			continue
		}
		for _, named := range e.Header.Names() {
			r.deliver(to, r.entries[named.Hash])
		}
		_, err := to.IngestDisputed(ctx, e)
		if ev := storetest.Evidence(r.t, to, err); ev != nil {
			_, err = to.AddEvidence(ctx, ev)
			r.must(err)
			_, err = to.IngestDisputed(ctx, e)
		}
		r.must(err)
	}
}

// head returns the newest entry of a node's own log, or nil.
func (r *replay) head(n *simNode) *ledger.Entry {
	row, _ := n.store.Row(n.own)
	if row.Size() == 0 {
		return nil
	}
	e, err := n.store.Get(r.t.Context(), store.Ref{Origin: n.own, Seq: row.Seq})
	r.must(err)
	r.entries[e.Hash] = e.Entry
	return e.Entry
}

// take takes one step, on a node that has just been restarted. It reports false if the node
// [replay.knowsMore].
func (r *replay) take(step model.HandoverStep) bool {
	n := r.nodes[step.Signer]
	n.restart()
	before := r.head(n)
	if step.Action == model.Restore || step.Action == model.Lose {
		r.fail(n, step)
		return true
	}
	err := r.act(n, step)
	if err == nil && (step.Action == model.Fetch || step.Action == model.Reproduce || step.Action == model.Name) {
		return true
	}

	written := r.head(n)
	if err != nil || written == nil || (before != nil && written.Hash == before.Hash) || !r.records(written, step) {
		if r.knowsMore(n, step) {
			return false
		}
		r.t.Fatalf("%v: the real node does not: %v", step, err)
	}
	switch step.Action {
	case model.Assemble, model.Sign:
		r.made[stepKey{step.Signer, model.Sign, step.Cut}] = written
	default:
		if key := (stepKey{step.Signer, step.Action, step.Proposal}); r.made[key] == nil {
			r.made[key] = written
		}
	}
	return true
}

// records reports whether an entry is the record of a step, and notes new proposals and cuts.
func (r *replay) records(e *ledger.Entry, step model.HandoverStep) bool {
	found := handover.AppendEntry(nil, e, false)
	if len(found) == 0 {
		return step.Action == model.Vouch || step.Action == model.Confirm
	}
	switch record := found[0]; step.Action {
	case model.Propose:
		r.proposals[step.Proposal] = handover.NewState(r.genesis, found).Proposals[0]
		return true
	case model.Assemble:
		if r.cuts[step.Cut] == nil || !r.m.Byzantine.Has(step.Signer) {
			var file bytes.Buffer
			r.must(r.nodes[step.Signer].ExportCut(r.t.Context(), record.Digest, &file))
			r.cuts[step.Cut] = &replayedCut{step.Proposal, record.Digest, file.Bytes()}
		}
		fallthrough
	case model.Sign:
		return record.Action == handover.ActionSign && record.Digest == r.cuts[step.Cut].digest
	default:
		return strings.HasPrefix(string(step.Action), string(record.Action)) && record.Proposal == r.proposals[step.Proposal].ID
	}
}

// knowsMore reports whether a node holds something that rightly keeps it from a step: evidence, a seal,
// a withdrawal or rival signatures. The model lets it be unaware of those, whatever it has received.
func (r *replay) knowsMore(n *simNode, step model.HandoverStep) bool {
	s, err := n.state(r.t.Context())
	r.must(err)
	switch {
	case len(n.store.Evidence()) > 0:
		return true
	case step.Action == model.Assemble:
		return !n.canLead(s, n.own)
	case step.Action == model.Sign:
		return !n.canLead(s, r.nodes[model.AssemblerOf(step.Cut)].own)
	case step.Action == model.Fetch || step.Action == model.Reproduce:
		return false
	case step.Action == model.Seal:
		return s.Justified != nil && s.Justified.Proposal != r.proposals[step.Proposal].ID
	}
	return s.Justified != nil || slices.ContainsFunc(s.Proposals, (*handover.Proposal).Withdrawn)
}

// each returns every signer's entry for an action.
func (r *replay) each(action model.Action, of int) (all []*ledger.Entry) {
	for i := range r.nodes {
		all = append(all, r.made[stepKey{i, action, of}])
	}
	return all
}

// act delivers what a step needs, and lets the node take it.
func (r *replay) act(n *simNode, step model.HandoverStep) error {
	ctx, p := r.t.Context(), step.Proposal
	if r.m.Byzantine.Has(step.Signer) && ((step.Action != model.Propose && step.Action != model.Approve) || r.head(n) != nil) {
		return r.cheat(n, step)
	}

	switch step.Action {
	case model.Propose:
		r.deliver(n.store, r.made[stepKey{1 - p, model.Withdraw, 1 - p}])
		_, err := n.Propose(ctx, Plan{Name: fmt.Sprint("successor ", p), Force: r.m.Force})
		return err
	case model.Approve:
		r.deliver(n.store, r.made[stepKey{p, model.Propose, p}], r.made[stepKey{1 - p, model.Withdraw, 1 - p}])
		_, err := n.Approve(ctx, Approval{Proposal: r.proposals[p].ID.String(), Force: r.m.Force})
		return err
	case model.Withdraw:
		_, err := n.Withdraw(ctx)
		return err
	case model.Vouch, model.Confirm:
		r.deliver(n.store, r.record)
		if step.Action == model.Confirm {
			r.deliver(n.store, r.each(model.Vouch, 0)...)
			r.deliver(n.store, r.help(model.Vouch, 0))
		}
		if r.m.WritesAfterSeal {
			_, err := n.store.Append(ctx, r.note())
			return err
		}
		return n.put(r.note())
	case model.Seal:
		if step.Signer == p {
			r.deliver(n.store, r.each(model.Approve, p)...)
			r.deliver(n.store, r.help(model.Approve, p))
		} else {
			r.deliver(n.store, r.made[stepKey{p, model.Seal, p}])
		}
	case model.Name:
		r.named = step.Signer
		return nil
	case model.Fetch:
		c := r.cuts[step.Cut]
		r.deliver(n.store, r.made[stepKey{model.AssemblerOf(step.Cut), model.Sign, step.Cut}])
		_, err := n.cuts.add(ctx, bytes.NewReader(c.file), r.proposals[p], c.digest)
		return err
	case model.Reproduce:
		s, err := n.state(ctx)
		r.must(err)
		own, _ := signingOf(s, n.own)
		for _, row := range own.Frontier {
			r.deliver(n.store, r.entries[row.Hash])
		}
		return n.reproduce(ctx, s, own)
	case model.Assemble:
		r.deliverSeals(n.store, step)
		if step.Signer != p {
			if err := r.takeOver(n, n); err != nil {
				return err
			}
		}
	case model.Sign:
		if r.made[stepKey{p, model.Sign, step.Cut}] == nil {
			r.deliver(n.store, r.made[stepKey{r.named, model.Sign, step.Cut}])
			if err := r.takeOver(n, r.nodes[r.named]); err != nil {
				return err
			}
		}
	}
	return n.step(ctx)
}

// deliverSeals delivers the seals of a cut, and an entry that makes it differ from all other cuts.
func (r *replay) deliverSeals(to *store.Store, step model.HandoverStep) {
	r.deliver(to, r.put("filler"))
	for i := range step.Seals.All() {
		if r.m.Byzantine.Has(i) && i != step.Proposal {
			r.help(model.Seal, step.Proposal)
		}
		r.deliver(to, r.made[stepKey{i, model.Seal, step.Proposal}])
	}
}

func (r *replay) takeOver(n, by *simNode) error {
	for i := range r.m.Byzantine.All() {
		r.nodes[i].down = true
	}
	return n.Finish(r.t.Context(), Finishing{By: by.name, Force: true})
}

// help returns the Byzantine signer's entry for an action that the model takes for granted, or nil if
// there is no such signer.
func (r *replay) help(action model.Action, proposal int) *ledger.Entry {
	for i := range r.m.Byzantine.All() {
		key := stepKey{i, action, proposal}
		if r.made[key] == nil && (i != proposal || action != model.Approve) {
			if action == model.Vouch && i != 0 {
				r.help(model.Seal, 0) // first, so that its seal vouches for nothing
			}
			r.must(r.cheat(r.nodes[i], model.HandoverStep{Signer: i, Action: action, Proposal: proposal}))
			r.made[key] = r.head(r.nodes[i])
		}
		return r.made[key]
	}
	return nil
}

// cheat takes a step of the Byzantine signer, past all checks.
func (r *replay) cheat(n *simNode, step model.HandoverStep) error {
	ctx, p := r.t.Context(), step.Proposal
	switch step.Action {
	case model.Vouch:
		r.deliver(n.store, r.record)
		_, err := n.store.Append(ctx, r.note())
		return err
	case model.Propose:
		n.act(handover.ActionPropose, handovertest.Terms(r.t, r.genesis, n.name, ledgertest.Doc(n.name)), ledger.Hash{})
	case model.Approve:
		n.act(handover.ActionApprove, r.proposals[p].Terms, ledger.Hash{})
	case model.Withdraw:
		n.act(handover.ActionWithdraw, r.proposals[p].Terms, ledger.Hash{})
	case model.Seal:
		if step.Signer == p {
			r.deliver(n.store, r.each(model.Approve, p)...)
		}
		n.act(handover.ActionSeal, r.proposals[p].Terms, ledger.Hash{})
	case model.Assemble:
		cut := r.scratch()
		r.deliverSeals(cut, step)
		if first := r.made[stepKey{step.Signer, model.Sign, step.Cut - 1}]; first != nil { // it forks its log
			r.rewind(n, r.entries[first.Header.Prev])
		}
		var file bytes.Buffer
		r.must(export(ctx, cut, &file))
		r.cuts[step.Cut] = &replayedCut{p, cut.Held().Digest, file.Bytes()}
		n.act(handover.ActionSign, r.proposals[p].Terms, cut.Held().Digest)
	}
	return nil
}

func (r *replay) scratch() *store.Store {
	s, _, err := store.Open(r.t.Context(), storetest.NewMemory(), r.genesis, store.Options{})
	r.must(err)
	r.t.Cleanup(func() { r.must(s.Close()) })
	return s
}

// rewind gives a node an empty data directory, and its log up to an entry.
func (r *replay) rewind(n *simNode, last *ledger.Entry) {
	n.loseDisk()
	r.deliver(n.store, last)
}

// fail destroys a node's disk. Its log survives up to a stage.
func (r *replay) fail(n *simNode, step model.HandoverStep) {
	last := r.head(n)
	for e := last; e != nil; e = r.entries[e.Header.Prev] {
		for _, record := range handover.AppendEntry(nil, e, false) {
			if (record.Action == handover.ActionSign && step.Survives < model.Signed) || (record.Action == handover.ActionSeal && step.Survives < model.Sealed) {
				last = r.entries[e.Header.Prev]
			}
		}
	}
	r.rewind(n, last)
	n.down = step.Action == model.Lose
	if r.m.Byzantine == 0 && !r.m.Override {
		maps.DeleteFunc(r.made, func(_ stepKey, e *ledger.Entry) bool {
			return e.Header.Origin == n.own && (last == nil || e.Header.Seq > last.Header.Seq)
		})
	}
}

// certified reports whether the signatures that exist, and any Byzantine signer's, certify a cut.
func (r *replay) certified(cut int) bool {
	c := r.cuts[cut]
	next, err := r.proposals[c.proposal].Terms.Successor(c.digest)
	r.must(err)
	signatures := map[ledger.Origin]handover.Signature{}
	for i, e := range r.each(model.Sign, cut) {
		if n := r.nodes[i]; r.m.Byzantine.Has(i) {
			signatures[n.own] = handover.Sign(n.o.Key, r.genesis.Network(), handover.ActionSign, next.Network())
		} else if e != nil {
			signatures[n.own] = handover.AppendEntry(nil, e, false)[0].Sig
		}
	}
	chain, err := handover.NewChain(r.genesis).Extend(next, signatures)
	r.must(err)
	return chain.Links[0].Certified
}

// backsRecord reports whether the record is backed in a cut.
func (r *replay) backsRecord(cut int) bool {
	s := r.scratch()
	_, err := intake.RestoreEntries(r.t.Context(), s, bytes.NewReader(r.cuts[cut].file), nil)
	r.must(err)
	return r.count(s).Standing(r.record.Header.Origin, 0, r.record.Hash).Backed
}

// recordConfirmed reports whether a node that holds the confirming entries, and some others, finds the
// record confirmed.
func (r *replay) recordConfirmed(others []*ledger.Entry) bool {
	s := r.scratch()
	r.deliver(s, append(r.each(model.Confirm, 0), others...)...)
	for i := range r.m.Byzantine.All() {
		n := r.nodes[i]
		r.deliver(n.store, append(r.each(model.Vouch, 0), r.record)...)
		_, err := n.store.Append(r.t.Context(), r.note())
		r.must(err)
		r.deliver(s, r.head(n))
	}
	return r.count(s).Standing(r.record.Header.Origin, 0, r.record.Hash).Confirmed
}

// canFinish connects the running honest nodes, and lets their administrators follow the status. It
// reports whether they get a successor, or have not begun to seal.
func (r *replay) canFinish() bool {
	ctx := r.t.Context()
	for i := range r.m.Byzantine.All() {
		r.nodes[i].down = true
	}
	sealed := func(n *simNode) bool {
		s, err := n.state(ctx)
		r.must(err)
		return s.HasSealed(n.own)
	}
	if !slices.ContainsFunc(r.up(), sealed) {
		return true
	}

	if r.runConnected() {
		return true
	}

	for _, n := range r.up() {
		status, err := n.Status(ctx)
		r.must(err)
		if len(status.Proposals) > 0 && status.Proposals[0].TakeOver != "" {
			r.must(n.Finish(ctx, Finishing{By: status.Proposals[0].TakeOver}))
		}
	}
	return r.runConnected()
}

// runConnected lets the running nodes exchange entries and take steps, and reports whether one of them
// gets a successor.
func (r *replay) runConnected() bool {
	for range rounds {
		for _, n := range r.up() {
			r.deliverAll(n)
			_ = n.fetchCuts(r.t.Context()) // nobody may hold it
			if err := n.step(r.t.Context()); !errors.As(err, new(*store.FrozenError)) {
				r.must(err)
			}
			if n.storedChain() != nil {
				return true
			}
		}
	}
	return false
}

// deliverAll gives a node the entries of the running nodes, and what is left of a lost node's log.
func (r *replay) deliverAll(n *simNode) {
	if !r.m.LosesEntries {
		r.deliver(n.store, r.members.Entries...)
	}
	for _, from := range r.nodes {
		if from.down && !from.restored { // the Byzantine signer
			continue
		}
		r.head(from)
		for _, row := range from.store.Frontier() {
			r.deliver(n.store, r.entries[row.Hash])
		}
	}
}
