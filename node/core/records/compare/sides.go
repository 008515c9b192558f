package compare

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/bootstrap"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// Sides opens the ledgers to compare.
type Sides struct {
	// Open opens a data directory's ledger for reading and returns a function that closes it.
	Open func(ctx context.Context, dir string) (*records.Reader, func() error, error)
	// Genesis returns the genesis document to use if both sides are running nodes.
	Genesis func() (*ledger.Genesis, error)
	// Key, if not nil, is the key of a party or an observer, which the nodes of a private network
	// require. It is not used in a public network.
	Key ed25519.PrivateKey
}

// openSide is an open side of a comparison.
type openSide struct {
	records.Side
	genesis *ledger.Genesis
	close   func() error
}

// Compare compares two ledgers of one network. Each is a data directory, an entry file, or the
// address of a running node ending in /p2p/PEERID. See [Compare].
func (s Sides) Compare(ctx context.Context, a, b string, limit int) (c *Comparison, err error) {
	names := [2]string{a, b}
	sides, err := s.open(ctx, names)
	defer func() {
		for _, side := range sides {
			if side != nil {
				if closing := side.close(); err == nil {
					err = closing
				}
			}
		}
	}()
	if err == nil && sides[0].genesis.Network() != sides[1].genesis.Network() {
		x, y := sides[0].genesis, sides[1].genesis
		err = fmt.Errorf("%w: %s belongs to %q (%s), %s to %q (%s)", store.ErrOtherNetwork,
			a, x.Name, x.Network().Beside(y.Network()), b, y.Name, y.Network().Beside(x.Network()))
	}
	if errors.Is(err, store.ErrOtherNetwork) {
		err = cmp.Or(checkBehind(ctx, names), err)
	}
	if err != nil {
		return nil, err
	}

	g := sides[0].genesis
	if c, err = Compare(ctx, g.Network(), sides[0], sides[1], limit); err != nil {
		return nil, err
	}
	c.Parties = g.Parties
	if g.Predecessor != nil {
		c.NotChecked = append(c.NotChecked, "the ledgers from before the parties changed")
	}
	return c, nil
}

// checkBehind returns an error if certified handovers lead from one side's network to the other's.
func checkBehind(ctx context.Context, names [2]string) error {
	var chains [2]*handover.Chain
	for i, name := range names {
		var err error
		if chains[i], err = chainOf(ctx, name); err != nil {
			return nil // the caller reports that the networks differ
		}
	}
	for i, c := range chains {
		has, ahead := c.Last().Network(), chains[1-i]
		if missed := len(ahead.Links) - ahead.Index(has); ahead.Continues(has) && missed > 0 {
			return problem.Refuse(problem.ClassDisagree, string(Behind), "run its node until it has caught up, or import the other's export; then compare again",
				"%s is behind %s by %s: it still has network %s, so no entries were compared",
				names[i], names[1-i], problem.Plural(missed, "change of parties", "changes of parties"), has.Short())
		}
	}
	return nil
}

// chainOf returns the handovers that lead to a side's network.
func chainOf(ctx context.Context, name string) (*handover.Chain, error) {
	if to := PeerOf(name); to != nil {
		return bootstrap.FetchChain(ctx, *to, nil)
	}
	if info, err := os.Stat(name); err != nil || !info.IsDir() {
		return records.ReadChain(name)
	}
	g, err := records.OwnGenesis(name)
	if err != nil {
		return nil, err
	}
	if c, err := records.ReadChain(filepath.Join(name, handover.ChainFile)); err == nil && c.Last().Network() == g.Network() {
		return c, nil
	}
	return handover.NewChain(g), nil
}

// open opens both sides. It dials peers last, because that needs the other side's genesis document.
// Sides that were opened are returned even with an error.
func (s Sides) open(ctx context.Context, names [2]string) (sides [2]*openSide, err error) {
	var g *ledger.Genesis
	for i, name := range names {
		if PeerOf(name) == nil {
			if sides[i], err = s.openPath(ctx, name); err != nil {
				return sides, err
			}
			g = sides[i].genesis
		}
	}
	for i, name := range names {
		if to := PeerOf(name); to != nil {
			if g == nil {
				if g, err = s.Genesis(); err != nil {
					return sides, err
				}
			}
			if sides[i], err = s.dial(ctx, *to, g); err != nil {
				return sides, err
			}
		}
	}
	return sides, nil
}

func (s Sides) openPath(ctx context.Context, path string) (*openSide, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.IsDir() {
		r, closing, err := s.Open(ctx, path)
		if err != nil {
			return nil, err
		}
		return &openSide{r.Side(), r.Genesis(), closing}, nil
	}
	f, err := intake.OpenEntryFile(ctx, path)
	if err != nil {
		return nil, err
	}
	return &openSide{f, f.Genesis(), f.Close}, nil
}

func (s Sides) dial(ctx context.Context, to peer.AddrInfo, g *ledger.Genesis) (*openSide, error) {
	const patience = 30 * time.Second
	dialling, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var key ed25519.PrivateKey
	if g.Private {
		key = s.Key
	}
	c, err := p2p.Dial(dialling, to, g, key)
	if errors.Is(err, netstatus.ErrNotAdmitted) {
		return nil, problem.Refuse(problem.ClassDenied, "not-admitted", "use the up-to-date data directory of a party or an admitted observer",
			"%v: %v", to.ID, netstatus.ErrNotAdmitted)
	}
	if err != nil {
		return nil, err
	}
	return &openSide{c, g, c.Close}, nil
}

// PeerOf parses a multiaddr with a peer ID. It returns nil for any other text, which is treated as
// a path.
func PeerOf(text string) *peer.AddrInfo {
	if !strings.Contains(text, "/p2p/") {
		return nil
	}
	info, err := peer.AddrInfoFromString(text)
	if err != nil {
		return nil
	}
	return info
}

// Err returns an error if the ledgers differ or are both empty. a and b are their display names.
func (c *Comparison) Err(a, b string) error {
	p := &problem.Problem{Class: problem.ClassDisagree, Reason: string(c.Verdict)}
	logs := problem.Plural(c.Differ, "log", "logs")
	switch c.Verdict {
	case Same:
		if c.A.Entries == 0 && c.A.Logs == 0 {
			return problem.Empty(problem.ClassNotFound, a+" and "+b, "nothing was compared: neither holds an entry")
		}
		return nil
	case Behind:
		p.Message = fmt.Sprintf("not the same: A lacks %d and B lacks %s, in %s; nothing contradicts",
			c.A.Lacks, problem.Plural(c.B.Lacks, "entry", "entries"), logs)
		p.Hint, p.ToDo = "connected nodes catch up automatically; otherwise export the entries from one and import them into the other", problem.Do(problem.ExportEntries)
	case Disputed:
		p.Message = fmt.Sprintf("not the same: one holds evidence that the other lacks, about %s", logs)
		p.Hint = "connected nodes exchange evidence automatically"
	default:
		p.Message = "not the same: an origin has signed two different entries for one place"
		p.Hint = "keep both ledgers as they are: the two entries together prove it. A careless restore can also " +
			"cause a fork. Nodes that sync with each other record the evidence, and their audits then name the remedy"
	}
	return p
}
