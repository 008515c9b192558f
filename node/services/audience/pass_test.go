package audience

import (
	"errors"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/readers"
)

var (
	noon            = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	here, elsewhere = &Gate{Secret: []byte("here"), Suspended: func() readers.Suspension { return readers.SuspendNone }}, &Gate{Secret: []byte("elsewhere")}
	roof, fees      = &Subject{ID: record.ContentID{1}}, &Subject{ID: record.ContentID{2}}
)

func TestPassOpensOneSubjectUntilItExpires(t *testing.T) {
	reads := func(v Visitor, s *Subject) bool {
		_, ok, err := v.Reads(t.Context(), s)
		return ok && err == nil
	}
	pass := here.ProjectorPass(roof.ID, noon)
	if v := here.Visitor(t.Context(), []string{pass}, noon); !reads(v, roof) || reads(v, fees) || reads(v, nil) || v.IsMember() {
		t.Errorf("the visitor is %+v", v)
	}
	if reads(here.Visitor(t.Context(), []string{pass}, noon.Add(projectorLife)), roof) {
		t.Error("an expired pass is accepted")
	}
	if pass != here.ProjectorPass(roof.ID, noon.Add(time.Hour)) {
		t.Error("passes differ, so a relay cannot merge their polls")
	}
}

func FuzzVisitor(f *testing.F) {
	pass := here.ProjectorPass(roof.ID, noon)
	f.Add(strings.Replace(pass, roof.ID.String(), fees.ID.String(), 1))
	f.Add(strings.Replace(pass, subjectToken, linkToken, 1))
	f.Add(elsewhere.ProjectorPass(roof.ID, noon))
	f.Add(here.Challenge(noon))
	f.Add("...")
	f.Fuzz(func(t *testing.T, text string) {
		if text != pass && len(here.Visitor(t.Context(), []string{text}, noon).Passes) > 0 {
			t.Errorf("%q is accepted", text)
		}
	})
}

func TestLoginNeedsSignatureOfCurrentChallenge(t *testing.T) {
	key := LinkKey(election.NewCode())
	borrowed := NewLogin(here.Challenge(noon), LinkKey(election.NewCode()), nil)
	borrowed.Key = election.CardKeyOf(key)
	for name, login := range map[string]Login{
		"public key alone": borrowed,
		"another node":     NewLogin(elsewhere.Challenge(noon), key, nil),
		"expired":          NewLogin(here.Challenge(noon.Add(-challengeLife)), key, nil),
		"not a challenge":  NewLogin(here.ProjectorPass(roof.ID, noon), key, nil),
	} {
		_, _, err := here.LogIn(t.Context(), login, noon)
		if refused, ok := errors.AsType[*casting.RefusedError](err); !ok || refused.Refusal.Reason != casting.RefusedSignature {
			t.Errorf("%s: %v", name, err)
		}
	}
}
