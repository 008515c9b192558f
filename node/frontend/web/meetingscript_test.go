package web_test

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/frontend/web/scripttest"
)

// TestMeetingScript checks that the voting page accepts exactly the items that
// [election.Definition.CheckItem] does, and the amended meetings that [election.Definition.Replaces]
// does, whatever entries a node hands it.
func TestMeetingScript(t *testing.T) {
	t.Parallel()
	genesis := ledgertest.Genesis(t, ledgertest.Doc("office", "oak", "maple", "pine"))
	w := &secretWorld{t: t, genesis: genesis, network: ledgertest.NewNetwork(t, genesis)}
	base, _, _ := w.define("Board")
	keys := func(threshold int, parties ...string) *election.Sealed {
		s := &election.Sealed{Threshold: threshold}
		for _, party := range parties {
			s.Trustees = append(s.Trustees, ledgertest.Origin(party))
		}
		return s
	}
	type edit = func(*election.Definition)
	define := func(edits ...edit) (*election.Definition, []byte) {
		d := *base
		d.Sealed = nil
		for _, change := range edits {
			change(&d)
		}
		payload, err := d.Payload()
		if err != nil {
			t.Fatal(err)
		}
		author := map[ledger.Origin]string{ledgertest.Origin("office"): "office", ledgertest.Origin("oak"): "oak"}[d.Registrar]
		entry, id := w.put(author, election.KindBallot, payload)
		d.ID = id
		return &d, entry.Append(nil)
	}
	meeting := func(secret bool, s *election.Sealed) edit {
		return func(d *election.Definition) { d.Meeting = &election.Meeting{Secret: secret, Sealed: s} }
	}
	secret := func(s *election.Sealed) edit { return func(d *election.Definition) { d.Sealed = s } }
	nothing := func(*election.Definition) {}
	weighted := func(d *election.Definition) { d.Weights = true }
	proving := func(d *election.Definition) { d.Version = election.ProofRulesVersion }
	usual := keys(2, trustees...)

	type entries struct {
		Definition []byte   `json:"definition_entry"`
		Former     []byte   `json:"former,omitempty"`
		Meeting    *entries `json:"meeting,omitempty"`
	}
	type task struct {
		entries
		Named      record.ContentID `json:"named"`
		name, want string
	}
	var tasks []task
	for _, c := range []struct {
		name          string
		meeting, item edit
		valid         bool
	}{
		{"recorded", meeting(false, usual), nothing, true},
		{"secret", meeting(true, usual), secret(usual), true},
		{"a trustee left out", meeting(true, usual), secret(keys(2, "office", "oak")), true},
		{"recorded though all must be secret", meeting(true, usual), nothing, false},
		{"secret without the meeting's trustees", meeting(false, nil), secret(usual), false},
		{"new trustee", meeting(false, usual), secret(keys(2, "office", "pine")), false},
		{"lower threshold", meeting(false, usual), secret(keys(1, "office")), false},
		{"other meeting", meeting(false, usual), func(d *election.Definition) { d.Item = &record.ContentID{1} }, false},
		{"no item", meeting(false, usual), func(d *election.Definition) { d.Item = nil }, false},
		{"no meeting", nothing, nothing, false},
		{"other registrar", meeting(false, usual), func(d *election.Definition) { d.Registrar = ledgertest.Origin("oak") }, false},
		{"other rules", meeting(false, usual), proving, false},
		{"weights", meeting(false, usual), weighted, false},
		{"proxies", meeting(false, usual), func(d *election.Definition) { d.Proxies = 1 }, false},
		{"amends", meeting(false, usual), func(d *election.Definition) { d.Amends = []record.ContentID{{1}} }, false},
		{"desks", meeting(false, usual), func(d *election.Definition) {
			d.Voters, d.Desks = election.ByBoth, []ledger.Origin{d.Registrar}
		}, false},
	} {
		m, held := define(c.meeting)
		item, entry := define(func(d *election.Definition) { d.Item = &m.ID }, c.item)
		if err := m.CheckItem(item); (err == nil) != c.valid {
			t.Errorf("%s: CheckItem returns %v", c.name, err)
		}
		said := entries{Definition: entry, Meeting: &entries{Definition: held}}
		tasks = append(tasks,
			task{said, m.ID, c.name, map[bool]string{false: "invalid-item"}[c.valid]},
			task{said, base.ID, c.name + ", with a card for another ballot", "election"})
	}
	for _, c := range []struct {
		name          string
		before, after []edit
		kept          bool
	}{
		{"same", []edit{meeting(true, usual)}, []edit{meeting(true, usual)}, true},
		{"gets trustees", []edit{meeting(false, nil)}, []edit{meeting(true, usual)}, true},
		{"no longer all secret", []edit{meeting(true, usual)}, []edit{meeting(false, usual)}, false},
		{"loses its trustees", []edit{meeting(false, usual)}, []edit{meeting(false, nil)}, false},
		{"new trustee", []edit{meeting(false, usual)}, []edit{meeting(false, keys(2, "office", "pine"))}, false},
		{"lower threshold", []edit{meeting(false, usual)}, []edit{meeting(false, keys(1, "office"))}, false},
		{"drops share proofs", []edit{meeting(false, usual), proving}, []edit{meeting(false, usual)}, false},
		{"gets weights", []edit{meeting(false, usual)}, []edit{meeting(false, usual), weighted}, false},
		{"becomes a ballot", []edit{meeting(false, usual)}, []edit{secret(usual)}, false},
	} {
		old, former := define(c.before...)
		m, entry := define(append(c.after, func(d *election.Definition) { d.Amends = []record.ContentID{old.ID} })...)
		if m.Replaces(old) != c.kept {
			t.Errorf("%s: Replaces is %v", c.name, !c.kept)
		}
		_, item := define(func(d *election.Definition) { d.Item = &m.ID }, secret(usual))
		said, want := entries{Definition: entry, Former: former}, map[bool]string{false: "secrecy-weakened"}[c.kept]
		tasks = append(tasks, task{said, old.ID, c.name, want}, task{entries{Definition: item, Meeting: &said}, old.ID, c.name + ", its item", want})
	}
	var got []string
	scripttest.Run(t, `
import { readBallot } from './definition.js';
console.log(JSON.stringify(await Promise.all(input.map((said) => readBallot(said.named, said).then(() => '', ({ fault }) => fault)))));
`, tasks, &got)
	for i, c := range tasks {
		if got[i] != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got[i], c.want)
		}
	}
}
