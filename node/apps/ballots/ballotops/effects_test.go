package ballotops

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem/ignored"
)

func TestEveryFieldNamesItsActions(t *testing.T) {
	always := []string{"action", "meeting", "dry_run", "header", "no_wait"}
	for request, effects := range map[reflect.Type]ignored.Effects{
		reflect.TypeFor[ballots.Act]():      ballotEffects(new(ballots.Act)),
		reflect.TypeFor[ballots.Chairing](): chairEffects(new(ballots.Chairing)),
	} {
		for field := range request.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if _, listed := effects[name]; !listed && field.IsExported() && !slices.Contains(always, name) {
				t.Errorf("effects.go does not say which actions read %v.%s", request, field.Name)
			}
		}
	}
}

func TestFieldOfAnotherActionCausesAWarning(t *testing.T) {
	a := &ballots.Act{Action: election.ActionOpen, Ballot: "Roof", Closes: "2027-01-01", Chosen: []string{}}
	if got := ballotEffects(a).Warnings(a); len(got) != 1 || !strings.HasPrefix(got[0], "closes was ignored") {
		t.Errorf("got %q, want one warning about closes", got)
	}
}
