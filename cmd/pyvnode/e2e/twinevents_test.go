package e2e

import (
	"os"
	"slices"
	"strings"

	"pyvnode/node/core/network/change"
)

// twinEvents are the events that should change nothing.
var twinEvents = map[string]func(*world){
	"key":     (*world).replaceKey,
	"partner": (*world).hostPartner,
}

// meanwhile is "meanwhile PLACE EVENT…". It marks a place for events, at which no ballot may be open.
// It does nothing in the plain run, and in the runs for other places.
func (w *world) meanwhile(_ bool, args []string) {
	if args[0] != w.place {
		return
	}
	w.settle()
	twinEvents[w.event](w)

	// The proposal names what closes with a key, and the party publishes that again in one step.
	for _, opened := range rowsOf[struct{ Subjects []struct{ Title string } }](w, "audience", "--republish")[0].Subjects {
		isNamed := func(text string) bool { return strings.Contains(text, `"`+opened.Title+`" is open to everyone`) }
		if !slices.ContainsFunc(w.proposals, isNamed) {
			w.ts.Fatalf("%q closed to everyone, and the proposal did not say so: %q", opened.Title, w.proposals)
		}
	}
	w.settle()
}

// replaceKey gives the office a new key.
func (w *world) replaceKey() {
	old := strings.TrimSpace(w.must("identity"))
	w.must("identity", "--next")
	w.changeParties(w.parties, "--replace", old)
	w.ts.Setenv("office_ADDR", w.ts.Getenv("office_LISTEN")+"/p2p/"+strings.TrimSpace(w.must("identity")))
}

// hostPartner lets a partner join, and leave again.
func (w *world) hostPartner() {
	before := slices.Clone(w.parties)
	w.start("partner")
	invitation := w.path("invitation")
	w.ts.Check(os.WriteFile(invitation, []byte(w.must("network", "invite", "Partner")), 0o600))
	w.must("--data", w.path("partner"), "network", "answer", invitation)
	w.changeParties(before, "--add", "Partner")

	all := w.parties
	w.parties = before
	w.changeParties(all, "--remove", "Partner")
	w.stop("partner")
}

// changeParties proposes a change at the office, accepts its loose ends, and has the other approvers
// approve it. It returns when every party has switched, and has brought its books forward.
func (w *world) changeParties(approvers []string, flags ...string) {
	old := w.status("office").Network
	p := rowsOf[change.Proposal](w, append([]string{"network", "propose"}, flags...)...)[0]
	if len(p.Waiting) > 0 && strings.Contains(strings.Join(p.Waiting, " "), "ballot") {
		w.ts.Fatalf("the change cannot happen here: %q", p.Waiting)
	}
	w.proposals = slices.Concat(w.proposals, []string{p.Summary()}, p.Rules, p.LooseEnds, p.Warnings)
	if len(p.LooseEnds) > 0 {
		w.must("network", "finish")
	}

	hasSwitched := func(party string) bool {
		network := w.status(party).Network
		return network != "" && network != old
	}
	for _, party := range approvers[1:] { // the first is the office
		w.waitFor("the approval of "+party, func() bool {
			return hasSwitched(party) || w.pyvnode("--data", w.path(party), "network", "approve", p.ID.String()).code == 0
		})
	}

	for _, party := range w.parties {
		w.waitFor("the switch of "+party, func() bool { return hasSwitched(party) })
		w.waitFor("the books at "+party, func() bool {
			r := w.pyvnode("--data", w.path(party), "book", "list", "--format", "json")
			return r.code == 0 && !strings.Contains(r.stdout+r.stderr, `"ended"`) && !strings.Contains(r.stdout+r.stderr, "earlier_missing")
		})
	}
	w.settle()
}
