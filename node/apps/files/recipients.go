package files

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/readers"
	"pyvnode/p2p"
)

// AllParties is the recipient that stands for all other parties of the current network.
const AllParties = "all"

// Recipient is a party or an observer to which this party can send files.
type Recipient struct {
	Key        ledger.Origin
	Name       string
	IsObserver bool
}

// Recipients returns the other parties with which a file can be shared, and the observers that this party has admitted.
func (s *Service) Recipients(ctx context.Context) (all []Recipient) {
	for _, key := range s.app.otherParties(ctx) {
		all = append(all, Recipient{Key: key, Name: s.app.nameOf(ctx, key)})
	}
	for _, o := range s.app.ownObservers(ctx) {
		all = append(all, Recipient{Key: o.Peer, Name: o.Name, IsObserver: true})
	}
	return all
}

func (l *library) otherParties(ctx context.Context) []ledger.Origin {
	return slices.DeleteFunc(slices.Clone(l.reader.Genesis().Named()), func(party ledger.Origin) bool {
		return party == l.own || !l.mayExchange(ctx, party)
	})
}

// ownObservers returns the observers that this party has admitted. Another party could give its observer any name.
func (l *library) ownObservers(ctx context.Context) []readers.Observer {
	access, err := l.access.State(ctx)
	if err != nil {
		return nil // They count as unknown.
	}
	return slices.DeleteFunc(access.Observers(), func(o readers.Observer) bool { return o.Lapsed || o.By != l.own })
}

func refuseRecipient(format string, args ...any) error {
	return problem.Refuse(problem.ClassUsage, "file-recipient", "see the network's parties", format, args...).Try(problem.ShowNetwork)
}

// findParty returns the key of the party with a name, or zero if there is none. It never returns a party that has
// taken another's name.
func (l *library) findParty(ctx context.Context, name string) (ledger.Origin, error) {
	if key, err := ledger.ParseOrigin(name); err == nil {
		return key, nil
	}
	names := l.reader.PartyNames(ctx)
	if names == nil && name != AllParties {
		return ledger.Origin{}, refuseRecipient("this node lacks an earlier network's ledger, and so knows parties only by their peer IDs")
	}

	g := l.reader.Genesis()
	shownAs, _ := g.Parties.Parse(name) // The party may have been renamed, or have taken another's name.
	isTaken := g.Names(shownAs) && names.Of(shownAs) != name
	for _, key := range g.Named() {
		switch {
		case names.Of(key) != name:
		case isTaken:
			return ledger.Origin{}, refuseRecipient("%q could mean two parties: give %q for the one that had this name first, or %q for the one that has it now",
				name, g.Parties.Of(key), names.Of(shownAs))
		default:
			return key, nil
		}
	}

	switch {
	case names.Has(name) && isTaken:
		return ledger.Origin{}, refuseRecipient("the party %q has left the network; give %q for the one that has its name now", name, names.Of(shownAs))
	case names.Has(name):
		return ledger.Origin{}, refuseRecipient("the party %q has left the network", name)
	}
	return shownAs, nil
}

// recipients resolves names to the sorted keys of a statement, which never has this party's own.
func (l *library) recipients(ctx context.Context, names []string) ([]ledger.Origin, error) {
	to := []ledger.Origin{}
	for _, name := range names {
		keys, err := l.resolve(ctx, name)
		if err != nil {
			return nil, err
		}
		to = append(to, keys...)
	}

	to = slices.DeleteFunc(to, func(key ledger.Origin) bool { return key == l.own })
	slices.SortFunc(to, func(a, b ledger.Origin) int { return strings.Compare(a.String(), b.String()) })
	to = slices.Compact(to)
	switch {
	case len(to) > notary.MaxRecipients:
		return nil, refuseRecipient("there are %d recipients, and the limit is %d", len(to), notary.MaxRecipients)
	case len(to) > 0 && !l.mayExchange(ctx, l.own):
		return nil, refuseRecipient("only a party that the genesis document names can share files")
	}
	return to, nil
}

// resolve returns the keys for one name.
func (l *library) resolve(ctx context.Context, name string) ([]ledger.Origin, error) {
	var keys []ledger.Origin
	key, err := l.findParty(ctx, name)
	if err != nil {
		return nil, err
	}
	if key != (ledger.Origin{}) {
		keys = append(keys, key)
	}
	for _, o := range l.ownObservers(ctx) {
		if o.Name == name && o.Peer != key {
			keys = append(keys, o.Peer)
		}
	}

	g := l.reader.Genesis()
	switch {
	case name == AllParties && keys == nil:
		return l.otherParties(ctx), nil
	case name == AllParties:
		return nil, refuseRecipient("%q is also the name of a party, so give peer IDs", name)
	case len(keys) > 1:
		return nil, refuseRecipient("several parties or observers are called %q, so give a peer ID", name)
	case keys != nil && (keys[0] == l.own || l.mayReceive(ctx, keys[0])):
		return keys, nil
	case keys != nil && g.Names(keys[0]):
		return nil, refuseRecipient("the key of %s is frozen, and must be replaced before it gets files", l.nameOf(ctx, keys[0]))
	case g.Private:
		return nil, refuseRecipient("%q is not a party of this network, nor an observer that this party has admitted; "+
			"name another party's observer by its peer ID", record.Shorten(name))
	}
	return nil, refuseRecipient("%q is not a party of this network", record.Shorten(name))
}

// frozenWarnings names the parties that [AllParties] leaves out, if that is among some names.
func (l *library) frozenWarnings(ctx context.Context, names []string, what string) (warnings []string) {
	if !slices.Contains(names, AllParties) {
		return nil
	}
	for _, party := range l.reader.Genesis().Named() {
		if !l.mayExchange(ctx, party) {
			warnings = append(warnings, l.nameOf(ctx, party)+" does not get "+what+", because its key is frozen")
		}
	}
	slices.Sort(warnings)
	return warnings
}

// deliveryWarnings names the parties that a private record or a share does not reach, given the names that the user
// gave, and their keys.
func (a *App) deliveryWarnings(ctx context.Context, names []string, to []ledger.Origin) []string {
	warnings := a.frozenWarnings(ctx, names, "it")
	for _, key := range to {
		if p2p.LacksPrivateRecords(a.host.Streams, key.PeerID()) {
			warnings = append(warnings, a.nameOf(ctx, key)+" runs release 0.9.0, and gets nothing until it upgrades")
		}
	}
	return warnings
}
