package electionapp

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/core"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Offline is the election state of a node that is not running. The zero value has no key shares or
// agendas.
type Offline struct {
	// These fields are described in [ballots.ElectionOptions].
	Gap           func() health.Gap
	ChangePending func(context.Context) bool

	secrets *trustee.Secrets
	venue   *ballots.Venue
}

// OfflineIn returns the state in a data directory.
func OfflineIn(data string) Offline {
	return Offline{secrets: trustee.In(data), venue: ballots.NewVenue(data)}
}

// Office returns a ledger's ballots. Users act through w, which is nil for reading, and the node itself
// acts through own.
func (o Offline) Office(r *records.Reader, w records.Writer, own *intake.Writer) *ballots.Office {
	return ballots.NewElections(r, ballots.ElectionOptions{
		Writer:        w,
		Secrets:       o.secrets,
		Venue:         o.venue,
		Gap:           o.Gap,
		ChangePending: o.ChangePending,
		NodeWrite: func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
			return core.WriteAsNode(ctx, own, records.ToMake{Kind: kind, Payload: payload, MustCite: cite})
		},
	})
}

// ShareWarnings warns of the unfinished secret ballots whose key shares are lost.
func (o Offline) ShareWarnings(ctx context.Context, reader *records.Reader) ([]health.Warning, error) {
	losses, err := ballots.LostShares(ctx, reader, o.secrets)
	return shareWarnings(losses, reader.Genesis().Parties), err
}
