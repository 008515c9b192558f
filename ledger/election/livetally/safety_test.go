package livetally

import (
	"testing"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
)

func TestSafeNeedsAllItsEvidence(t *testing.T) {
	t.Parallel()
	var confirmed livecount.EntryStatus
	confirmed.Confirmed = true
	safe := Safety{Vote: confirmed, Registration: confirmed, Open: confirmed}
	if !safe.Safe() {
		t.Fatal("a vote with all its evidence is not safe")
	}

	for name, remove := range map[string]func(*Safety){
		"the zero value":              func(s *Safety) { *s = Safety{} },
		"an unconfirmed vote":         func(s *Safety) { s.Vote.Confirmed = false },
		"an unconfirmed registration": func(s *Safety) { s.Registration.Confirmed = false },
		"an unconfirmed opening":      func(s *Safety) { s.Open.Confirmed = false },
		"an unfinished count":         func(s *Safety) { s.Outlook.Pending = true },
		"a refused vote":              func(s *Safety) { s.Outlook.Refused = election.ReasonNotInTime },
		"a vote that was left out":    func(s *Safety) { s.Outlook.LeftOut = true },
	} {
		s := safe
		remove(&s)
		if s.Safe() {
			t.Errorf("%s is safe", name)
		}
	}
}
