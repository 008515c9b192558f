// Package recount counts the ballots, meetings and books in an entry file, and compares them with
// the results that the parties signed (rule A1). "audit --recount", the console and the
// recount page all take their verdict from it.
//
// This package is internal to pyvnode, except for the names that docs/reference/api.md lists.
//
// It works in memory, and imports no database, network or application. Together with the audit of an
// entry file, it and its imports are all the code that an auditor has to trust.
//
// Start with [Read], and then [Ledger.Ballots] and [Ledger.Books].
package recount

import (
	"context"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// Ledger holds the networks of an entry file. It is not safe for concurrent use.
type Ledger struct {
	networks []*network // newest first
}

// Options configure [Read]. Both functions may be nil.
type Options struct {
	// Progress is called periodically with the number of entries read.
	Progress func(entries uint64)
	// Verified is called during counts with the ID of each card key and secret vote that passes its
	// check, possibly from several goroutines; see [election.Events.ResumeChecks].
	Verified func(ledger.Hash)
}

// Read loads an entry file. The file must have passed an audit, because Read does not validate its
// undisputed entries. It may have forks.
func Read(ctx context.Context, r io.Reader, o Options) (*Ledger, error) {
	file, err := ledger.NewEntryFileReader(r)
	if err != nil {
		return nil, err
	}
	handovers, err := handover.ChainOf(file)
	if err != nil {
		return nil, fmt.Errorf("read the handovers: %w", err)
	}

	var done uint64
	advance := func(entries int) error {
		done += uint64(entries)
		if o.Progress != nil {
			o.Progress(done)
		}
		return ctx.Err()
	}

	l := new(Ledger)
	for file != nil {
		n := newNetwork(file.Genesis(), o.Verified)
		if err := n.read(file, advance); err != nil {
			return nil, fmt.Errorf("read network %s: %w", n.genesis.Network().Short(), err)
		}
		if err := l.addOldest(n, handovers); err != nil {
			return nil, fmt.Errorf("read the handover of network %s: %w", n.genesis.Network().Short(), err)
		}
		if file, err = file.Predecessor(); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// addOldest adds a network before all of the ledger's other networks.
func (l *Ledger) addOldest(n *network, handovers *handover.Chain) (err error) {
	l.networks = append(l.networks, n)
	if len(l.networks) == 1 {
		return nil
	}

	successor := l.networks[len(l.networks)-2]
	successor.shelf.Before = n.shelf
	n.shelf.Ended = n.genesis.Network()
	if handovers.Certifies(successor.genesis.Network()) {
		n.shelf.Terms, err = handover.NewState(n.genesis, n.handovers).TermsInForce(successor.genesis)
	}
	return err
}

// Genesis returns the genesis document of one of the ledger's networks, or nil.
func (l *Ledger) Genesis(network ledger.Hash) *ledger.Genesis {
	if n := l.network(network); n != nil {
		return n.genesis
	}
	return nil
}

// Open reports whether strangers may write in one of the networks. Their ballots and books are not
// official.
func (l *Ledger) Open() bool {
	return slices.ContainsFunc(l.networks, func(n *network) bool { return n.genesis.Open })
}

// Unreadable returns the number of the parties' ballots and books whose definition this release
// rejects, for example because it has newer rules. They are not counted.
func (l *Ledger) Unreadable() (definitions int) {
	for _, n := range l.networks {
		definitions += n.unreadable
	}
	return definitions
}

func (l *Ledger) network(id ledger.Hash) *network {
	for _, n := range l.networks {
		if n.genesis.Network() == id {
			return n
		}
	}
	return nil
}
