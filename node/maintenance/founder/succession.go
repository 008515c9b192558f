package founder

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/electionapp"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookapp"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

// Succession describes a network that is about to be replaced by a successor. Commands and pages
// both use it, so that they apply the same checks and defaults.
type Succession struct {
	Old *ledger.Genesis
	// Predecessor names the old network and its current digest, for the new genesis document.
	Predecessor ledger.Predecessor
	// Unfinished lists the ballots that are open, or closed but not yet decrypted.
	Unfinished []ballots.ListedBallot
	// Losses describes all other work that ends with the old network.
	Losses []string
	// Frozen lists the keys whose logs are frozen in this network or an earlier one.
	Frozen []ledger.Origin
}

// ReadSuccession describes the network in a data directory.
func ReadSuccession(ctx context.Context, o datadir.Options) (_ *Succession, err error) {
	n, err := localapi.OpenLedger(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	return successionOf(ctx, n.Reader, ballots.NewOfficeReader(n.Reader, nil))
}

func successionOf(ctx context.Context, r *records.Reader, e ballots.Reader) (*Succession, error) {
	all, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}

	held := r.Holding()
	return &Succession{
		Old:         r.Genesis(),
		Predecessor: ledger.Predecessor{Network: held.Network, Digest: held.Digest},
		Unfinished:  electionapp.Uncounted(all),
		Losses:      lossesOf(ctx, r, e),
		Frozen:      r.FrozenKeys(ctx),
	}, nil
}

// lossesOf describes the loose ends and notices that a change of parties would name. An error becomes
// one more description, because a successor may be the only way out of a damaged network.
func lossesOf(ctx context.Context, r *records.Reader, e ballots.Reader) (texts []string) {
	add := func(all []change.Unfinished, err error) {
		for _, work := range all {
			if work.Party == (ledger.Origin{}) { // a successor waits for no ballot
				texts = append(texts, work.Text)
			}
		}
		if err != nil {
			texts = append(texts, "the change may end work that could not be listed: "+problem.MessageOf(err))
		}
	}

	shelf := books.NewBooks(r, nil, nil)
	for _, kind := range []change.WorkKind{change.LooseEnd, change.Notice} {
		add(electionapp.Unfinished(ctx, e, r.Genesis(), kind))
		add(bookapp.Unfinished(ctx, shelf, kind))
	}
	return texts
}

// Inherit makes doc the successor of the old network, with the same rules for records. Private
// kinds are only ever added to, because a published record cannot be taken back.
func (s *Succession) Inherit(doc *ledger.GenesisDoc) {
	doc.Predecessor = &s.Predecessor
	doc.Private = doc.Private || s.Old.Private
	doc.Strength, doc.KindStrength = s.Old.Strength, maps.Clone(s.Old.KindStrength)
	doc.MaxHops, doc.MaxRecord = s.Old.MaxHops, s.Old.MaxRecord
	kinds := slices.Concat(doc.PrivateKinds, s.Old.PrivateKinds)
	slices.Sort(kinds)
	doc.PrivateKinds = slices.Compact(kinds)
}

// CheckBallots refuses the successor doc, founded by own, if a registrar that stays has an unfinished
// ballot. The ballots of a registrar that leaves do not count: it may be lost, and nobody else can
// close them.
func (s *Succession) CheckBallots(own ledger.Origin, doc *ledger.GenesisDoc) error {
	var titles []string
	for _, b := range s.Unfinished {
		if stays(b.Registrar, own, doc) {
			titles = append(titles, b.Title)
		}
	}
	if len(titles) == 0 {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "ballots-open",
		"close and count them first, because nobody can vote in a network that has ended; or abandon them",
		"these ballots are not closed and counted yet: %s", strings.Join(titles, ", ")).Try(problem.GiveOption, "force")
}

// stays reports whether a key belongs to a party of the successor doc, founded by own.
func stays(key, own ledger.Origin, doc *ledger.GenesisDoc) bool {
	return key == own || slices.Contains(doc.Members, key) || slices.Contains(doc.Cosigners, key)
}

// Warnings lists the losses and risks that come with the successor doc. own is its founder's key, which
// may be zero if doc already names all parties.
func (s *Succession) Warnings(own ledger.Origin, doc *ledger.GenesisDoc) []string {
	var all []string
	for _, b := range s.Unfinished {
		all = append(all, fmt.Sprintf("the ballot %q is unfinished, and can never be completed once the network ends", b.Title))
	}
	all = append(all, s.Losses...)
	for _, kind := range s.Old.PrivateKinds {
		if !slices.Contains(doc.PrivateKinds, kind) {
			all = append(all, fmt.Sprintf("records of kind %q are private in the old network, but the new one publishes them", kind))
		}
	}
	for _, key := range s.Frozen {
		if stays(key, own, doc) {
			all = append(all, fmt.Sprintf("%s keeps the key whose log is frozen in an earlier network. If somebody else may have that key, "+
				"replace it in a change of parties as soon as the new network runs", s.Old.Parties.Of(key)))
		}
	}
	return all
}
