package mail

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"maps"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
)

// traces binds each queued or emailed code of a ballot to its address. They outlive the outbox's
// record, which a restore or an erasure removes although the card still works. Keys and values are MACs
// under the code, so they reveal nothing without it and can be backed up.
type traces map[string]string

func (c *storedCard) mac(text string) string {
	h := hmac.New(sha256.New, []byte(c.Code))
	h.Write([]byte("pyvnode/mail/trace/1\n" + strings.ToLower(text)))
	return base64.RawStdEncoding.EncodeToString(h.Sum(nil)[:12])
}

// of returns the MAC of the address that a card may have reached, or "".
func (t traces) of(c *storedCard) string { return t[c.mac("")] }

// saveTraces stores the traces of the outbox's cards. The caller must hold mu.
func (s *Service) saveTraces() error {
	return s.changeTraces(func(all map[record.ContentID]traces) {
		for _, d := range s.outbox.deliveries {
			switch {
			case d.Kind != Card || d.Card == nil:
			case d.Undelivered && d.State != Queued:
				delete(all[d.Subject], d.Card.mac(""))
			default:
				if all[d.Subject] == nil {
					all[d.Subject] = traces{}
				}
				all[d.Subject][d.Card.mac("")] = d.Card.mac(d.Address)
			}
		}
	})
}

// dropSpentTraces removes the traces of closed ballots. The caller must hold mu.
func (s *Service) dropSpentTraces(ctx context.Context) error {
	return s.changeTraces(func(all map[record.ContentID]traces) {
		maps.DeleteFunc(all, func(ballot record.ContentID, _ traces) bool {
			b, err := s.o.Elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
			return err == nil && b.Phase == election.PhaseClosed
		})
	})
}

// changeTraces applies change to a copy of the stored traces, and stores it if it differs.
func (s *Service) changeTraces(change func(map[record.ContentID]traces)) error {
	old := s.config.Load().Traces
	next := map[record.ContentID]traces{}
	for ballot, some := range old {
		next[ballot] = maps.Clone(some)
	}
	change(next)
	if maps.EqualFunc(old, next, maps.Equal) {
		return nil
	}
	return s.updateConfig(func(c *config) error {
		c.Traces = next
		return nil
	})
}
