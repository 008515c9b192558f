package change

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// Dir is the subdirectory of a data directory that holds the cuts and the local decisions of a
// handover in progress. It is deleted after the switch.
const Dir = "handover"

const (
	decisionsFile = "decisions.json"
	maxDecisions  = 4 << 10
)

// Service changes a network's parties on behalf of commands and pages.
type Service interface {
	Status(context.Context) (*Status, error)
	// Invite returns an invitation for a new party, or for the new key of a party.
	Invite(ctx context.Context, party string) (string, error)
	// Answer answers such an invitation, which proves that this node holds its key.
	Answer(ctx context.Context, invitation string) (*Answered, error)
	// WithdrawAnswer takes back this node's answer to any invitation. With force, it does so even if the
	// inviting party may still count on the answer.
	WithdrawAnswer(ctx context.Context, force bool) error
	// Uninvite revokes the invitation of a party, and discards its answer.
	Uninvite(ctx context.Context, party string) error
	Propose(context.Context, Plan) (*Proposal, error)
	Approve(context.Context, Approval) (*Proposal, error)
	Withdraw(context.Context) (*Proposal, error)
	Finish(context.Context, Finishing) error
}

// Node is the running node for which a [Party] acts.
type Node interface {
	// Submit queues records for the node's log, bypassing the gate. MaySign returns the error with
	// which it would refuse them.
	Submit(context.Context, ...*ledger.Draft) (store.Pending, error)
	MaySign() error
	// Present reports whether another party's node is reachable.
	Present(ledger.Origin) bool
	// Unfinished lists the work of one kind that a handover would interrupt.
	Unfinished(ctx context.Context, kind WorkKind) ([]Unfinished, error)
	// FindBook resolves a book's title or ID, and approval thresholds for it.
	FindBook(ctx context.Context, name string, above []string) (record.ContentID, []handover.Amount, error)
	// BookChanges describes the effects of the terms on the roles of books.
	BookChanges(ctx context.Context, t *handover.Terms, next *ledger.Genesis) ([]BookChange, error)
	// ReplacedKeys returns, for each earlier network whose terms the node holds, the new key of each
	// key that those terms replaced.
	ReplacedKeys(context.Context) map[ledger.Hash]map[ledger.Origin]ledger.Origin
	// PartyNames returns the parties' permanent names, or nil if they are not known.
	PartyNames(context.Context) *records.PartyNames
	// Invited returns the invitations for new keys that this node has issued.
	Invited() []Invited
	// BeforeSeal is called just before the node seals its log.
	BeforeSeal(ctx context.Context)
	// FetchCut downloads a cut from one neighbour after another, and passes each copy to the function
	// take until that accepts one.
	FetchCut(ctx context.Context, digest ledger.Hash, take func(context.Context, io.Reader) error) error
	// Restart is called after the stored chain has changed.
	Restart()
}

// Options configures a [Party].
type Options struct {
	Data  string // the data directory
	Store *store.Store
	Gate  *Gate
	Node  Node
	Key   ed25519.PrivateKey
	// NextKey returns the key to which the node is rotating, if it has one.
	NextKey func() (ledger.Origin, bool)
	Chain   *handover.Chain // ends with the store's network
	// Restored means that the directory was restored or copied, so the node may have signed
	// things that it does not remember.
	Restored bool
	MinFree  uint64 // disk space to keep free, in bytes
	// Grace is how long the assembler waits for present signers beyond the quorum to seal, so that
	// the cut holds their last records too. A restored signer gets as long to reproduce its cut.
	Grace time.Duration
	Log   *slog.Logger
}

// Party is one node's part in the handover of its network. It is safe for concurrent use.
type Party struct {
	o       Options
	genesis *ledger.Genesis
	own     ledger.Origin
	cuts    cuts
	wake    chan struct{} // asks for another step

	acting      sync.Mutex // serialises actions and steps
	quorumSince time.Time  // when a step first saw a quorum of seals; guarded by acting

	mu        sync.Mutex
	decisions decisions
	// chain is the stored chain. Once the node is switching, it ends with the successor network.
	chain *handover.Chain
	// foreign is a chain with signatures under this node's key that the node did not make, or nil.
	foreign *handover.Chain
	behind  map[peer.ID]lag
	missing map[ledger.Origin]missingCut // by signer
}

// decisions is the local state that the ledger does not hold.
type decisions struct {
	Network ledger.Hash `json:"network"`
	// Finish is the proposal that the administrator wants sealed despite loose ends.
	Finish ledger.Hash `json:"finish,omitzero"`
	// Assembler is the party that has taken over from the proposer, under rule R7 of the handover
	// protocol.
	Assembler ledger.Origin `json:"assembler,omitzero"`
	// Signed is the successor that this node signed, noted before it does so. It distinguishes the
	// node's own signature from a thief's, which may reach its log from a peer.
	Signed ledger.Hash `json:"signed,omitzero"`
}

// New returns the party for a node. [Party.Run] takes its automatic steps.
func New(o Options) *Party {
	g := o.Store.Genesis()
	p := &Party{o: o, genesis: g, own: ledger.OriginOf(o.Key), chain: o.Chain, wake: make(chan struct{}, 1), behind: map[peer.ID]lag{}}
	p.missing = map[ledger.Origin]missingCut{}
	p.cuts = cuts{data: o.Data, genesis: g, minFree: o.MinFree}
	var err error
	p.decisions, err = readDecisions(o.Data)
	if err != nil {
		o.Log.Warn("cannot read the decisions about the change of parties; make them again", "error", err)
	}
	if err != nil || p.decisions.Network != g.Network() {
		p.decisions = decisions{Network: g.Network()}
	}
	return p
}

// readDecisions returns the stored decisions. They name no network if there are none.
func readDecisions(data string) (d decisions, err error) {
	_, err = jsonfile.Read(filepath.Join(data, Dir, decisionsFile), maxDecisions, &d)
	return d, err
}

// Clean deletes [Dir], unless it holds decisions about a handover of the given network. Cuts can be
// fetched again, except the assembler's, which comes with a decision.
func Clean(data string, network ledger.Hash) error {
	if d, err := readDecisions(data); err == nil && d.Network == network {
		return nil
	}
	return os.RemoveAll(filepath.Join(data, Dir))
}

func (p *Party) decided() decisions {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.decisions
}

// decide changes the decisions durably.
func (p *Party) decide(change func(*decisions)) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := p.decisions
	change(&next)

	dir := filepath.Join(p.o.Data, Dir)
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	if err := jsonfile.Write(filepath.Join(dir, decisionsFile), next, 0o600); err != nil {
		return err
	}
	p.decisions = next
	kick(p.wake)
	return nil
}

func kick(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (p *Party) state(ctx context.Context) (*livehandover.State, error) {
	return p.o.Gate.reader.State(ctx)
}

// present reports whether a signer can take part. A frozen one counts as away.
func (p *Party) present(o ledger.Origin) bool {
	return !p.frozen(o) && (o == p.own || p.o.Node.Present(o))
}

// frozen reports whether there is evidence against a party.
func (p *Party) frozen(o ledger.Origin) bool { return p.o.Store.EvidenceOf(o) != nil }

// mint returns the draft of a record that cites the given entries.
func (p *Party) mint(ctx context.Context, kind string, payload *record.Dict, cite []handover.Entry) (*ledger.Draft, error) {
	in := records.Make(ctx, p.genesis, records.ToMake{Kind: kind, Payload: payload})
	if in.Err != nil {
		return nil, in.Err
	}
	d := in.Made
	d.MustCite = map[ledger.Origin]uint64{}
	for _, e := range cite {
		d.MustCite[e.Origin] = e.Seq
	}
	return d, nil
}

// errOutdatedStep means that the node's own log changed while a record was prepared.
var errOutdatedStep = errors.New("the node has sealed or signed meanwhile")

// write appends a handover record to the node's log, citing the given entries. It enforces R3 and R5
// at the last moment, because a restored node may get its own seal or signature back at any time.
func (p *Party) write(ctx context.Context, r handover.Record, subject ledger.Hash, cite ...handover.Entry) error {
	r.Sig = handover.Sign(p.o.Key, p.genesis.Network(), r.Action, subject)
	d, err := p.mint(ctx, handover.Kind, r.Payload(), cite)
	if err != nil {
		return err
	}
	d.CiteNothing = r.Action == handover.ActionSign
	p.o.Gate.order.Lock()
	defer p.o.Gate.order.Unlock()
	s, err := p.state(ctx)
	if err != nil {
		return err
	}
	if s.HasSigned(p.own) || s.HasSealed(p.own) != (r.Action == handover.ActionSign) {
		return errOutdatedStep
	}
	pending, err := p.o.Node.Submit(ctx, d)
	if err != nil {
		return err
	}
	_, err = pending.Wait(context.WithoutCancel(ctx)) // the gate must not open while a seal is in flight
	return err
}
