package audit

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// Network is one network of an audited chain.
type Network struct {
	ID       ledger.Hash  `json:"network"`
	Name     string       `json:"name,omitempty"`
	Audited  bool         `json:"audited"` // false if its ledger is not available
	Entries  uint64       `json:"entries"`
	Findings uint64       `json:"findings"`
	Digest   *ledger.Hash `json:"digest,omitempty"`
	// Handover leads to the next network. It is nil for the newest network, and for one whose genesis
	// document is not available.
	Handover *Handover `json:"handover,omitempty"`
}

// Handover is the link from a network to its successor.
type Handover struct {
	Signed    int  `json:"signed"` // valid signatures of the network's signers
	Quorum    int  `json:"quorum"`
	Certified bool `json:"certified"` // the signatures reach the quorum
	// Final reports that the audited ledger is the one that the successor names, and that a quorum
	// sealed it if the handover is certified.
	Final bool `json:"final"`
}

// Warning is a reason not to rely fully on an audit without findings.
type Warning struct {
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// Reasons of warnings.
const (
	WarnBehind      = "behind"       // the node knows that its copy is incomplete
	WarnNotAudited  = "not-audited"  // an earlier ledger is not available
	WarnNotAdmitted = "not-admitted" // see [Options.NotAdmitted]
	WarnUncertified = "uncertified"  // a network was replaced without its parties' signatures
	WarnSetAside    = "set-aside"    // a damaged copy of an earlier ledger was replaced, and is still on disk
	WarnAlarm       = "alarm"        // an earlier network has an [Alarm]
	WarnMemory      = "memory"       // the audit had no room for its temporary file, and used memory instead
)

func (r *Report) warn(reason, format string, args ...any) {
	r.Warnings = append(r.Warnings, Warning{reason, fmt.Sprintf(format, args...)})
}

func (r *Report) setGenesis(g *ledger.Genesis) {
	r.genesis = g
	r.Network = g.Network()
	r.Name = g.Name
	r.Parties = g.Parties
}

// noteHandover keeps an entry if it is a signer's handover record.
func (r *Report) noteHandover(e *ledger.Entry, disputed bool) {
	if e.Header.Kind == handover.Kind && handover.IsSigner(r.genesis, e.Header.Origin) {
		kept := *e
		kept.Record = bytes.Clone(e.Record) // the buffer is reused
		r.handovers = handover.AppendEntry(r.handovers, &kept, disputed)
	}
}

func (r *Report) summary() Network {
	return Network{ID: r.Network, Name: r.Name, Audited: true, Entries: r.Entries, Findings: r.FindingsAll, Digest: r.Digest}
}

// addEarlier audits the networks before r's, newest first. next returns nil for a ledger that is not
// available. handovers may be nil.
func (r *Report) addEarlier(handovers *handover.Chain, o Options, next func(ledger.Hash, Options) (*Report, error)) error {
	start := time.Now()
	if handovers == nil {
		handovers = handover.NewChain(r.genesis)
	}
	if progress := o.Progress; progress != nil {
		o.Progress = func(p Progress) {
			p.Done += r.Entries
			if p.Total > 0 {
				p.Total += r.Entries
			}
			progress(p)
		}
	}

	for g := r.genesis; g != nil && g.Predecessor != nil; {
		one, err := next(g.Predecessor.Network, o)
		if err != nil {
			return err
		}
		g = r.addPredecessor(handovers, g, one, o.NotAdmitted && r.genesis.Private && r.Entries == 0)
	}

	r.Duration += time.Since(start)
	r.Millis = r.Duration.Milliseconds()
	return nil
}

// addPredecessor adds one, the report on the network before successor, and checks the handover.
// one is nil if the ledger is not available. It returns that network's genesis document, if it is
// known. refused means that the parties do not admit this node, so its copy may end before the
// handover.
func (r *Report) addPredecessor(handovers *handover.Chain, successor *ledger.Genesis, one *Report, refused bool) *ledger.Genesis {
	id := successor.Predecessor.Network
	link := &Handover{Certified: handovers.Certifies(successor.Network())}
	g := handovers.Find(id)

	var n Network
	switch {
	case one != nil:
		if one.Network == id {
			g = one.genesis
		}
		if cutShort := refused && one.Network == id && one.Digest != nil && *one.Digest != successor.Predecessor.Digest; !cutShort {
			link.Final = one.checkFinal(successor, link.Certified)
		}
		n = one.summary()
		r.merge(id, one)
	case link.Certified && !refused:
		n.Findings = 1
		r.add(Finding{Ended: id, Where: "ledger", Reason: ReasonMissing, Detail: "this copy lacks it; a running node fetches it from its peers"})
	case g == nil:
		r.warn(WarnNotAudited, "the earlier network %s and any before it were not audited: this copy lacks its ledger and its handover (%s)",
			id.Short(), handover.ChainFile)
	default:
		r.warn(WarnNotAudited, "the earlier network %s was not audited: this copy lacks its ledger", id.Short())
	}

	n.ID = id
	if g != nil {
		n.Name = g.Name
		n.Handover = link
		_, link.Quorum = handover.Signers(g)
		if i := handovers.Index(successor.Network()); i > 0 {
			link.Signed = len(handovers.Links[i-1].Signatures)
		}
		switch {
		case link.Certified:
		case link.Final && one.checkSeals(successor) == nil:
			r.lacksSignatures = true
			r.warn(WarnUncertified, "the parties of network %s approved its successor, but this copy lacks their signatures", id.Short())
		default:
			r.warn(WarnUncertified, "the parties of network %s did not sign its successor", id.Short())
		}
	}
	r.Networks = slices.Insert(r.Networks, 0, n)
	return g
}

// checkFinal reports whether the audited ledger is the one that was handed over to successor, and
// adds a finding if not.
func (r *Report) checkFinal(successor *ledger.Genesis, certified bool) bool {
	want := successor.Predecessor
	var err error
	switch {
	case r.Digest == nil:
		err = errors.New("the ledger cannot be compared with the digest that its successor names")
	case r.Network != want.Network || *r.Digest != want.Digest:
		err = fmt.Errorf("the ledger has the digest %s, but its successor names %s", r.Digest.Beside(want.Digest), want.Digest.Beside(*r.Digest))
	case certified:
		err = r.checkSeals(successor)
	}
	if err != nil {
		r.where("handover", ReasonHandover, "%v", err)
	}
	return err == nil
}

// checkSeals returns an error unless a quorum sealed the audited ledger for successor.
func (r *Report) checkSeals(successor *ledger.Genesis) error {
	_, err := handover.NewState(r.genesis, r.handovers).TermsInForce(successor)
	return err
}

// merge adds the counts and findings of an earlier network.
func (r *Report) merge(network ledger.Hash, one *Report) {
	r.Entries += one.Entries
	r.Records += one.Records
	r.Signatures += one.Signatures
	r.IndexRows += one.IndexRows
	r.Disputed += one.Disputed
	r.resumePoints = append(r.resumePoints, one.resumePoints...)
	if r.Incremental != nil && one.Incremental != nil {
		r.Incremental.Skipped += one.Incremental.Skipped
	}

	for _, ev := range one.Evidence {
		ev.Ended = network
		r.Evidence = append(r.Evidence, ev)
	}
	for _, f := range one.Forks {
		f.Ended = network
		r.Forks = append(r.Forks, f)
	}
	for _, f := range one.Findings {
		f.Ended = network
		r.add(f)
	}
	r.FindingsAll += one.FindingsAll - uint64(len(one.Findings))

	if one.Counted != nil {
		for _, alarm := range one.Counted.Alarms {
			r.warn(WarnAlarm, "ALARM in network %s: %s", network.Short(), alarm.Describe(one.Parties))
		}
	}
}
