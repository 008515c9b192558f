package ballotform

import (
	"testing"

	"pyvnode/node/core/health"
	"pyvnode/node/services/mail"
)

func TestReadyToOpenNeedsEveryStep(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*review){
		"nothing":           func(*review) {},
		"an unlocked vault": func(r *review) { r.Locked = true },
		"members":           func(r *review) { r.Members = 0 },
		"an address":        func(r *review) { r.Address = new(health.Address) },
		"a working address": func(r *review) { r.Address.Problem = new(health.AddressProblem) },
		"a tested proxy":    func(r *review) { r.Address.Kind = health.AddressProxy },
		"a mailbox":         func(r *review) { r.Mailbox = nil },
	} {
		r := &review{
			Page:     new(Page),
			Members:  2,
			Coverage: mail.Coverage{Emailed: 1},
			Address:  &health.Address{Kind: health.AddressLAN},
			Mailbox:  new(mail.Mailbox),
		}
		remove(r)
		if missing := r.Missing(); (missing == nil) != (name == "nothing") {
			t.Errorf("without %s: the missing step is %+v", name, missing)
		}
	}
}
