package node

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/health"
	"pyvnode/node/problem"
)

// ownLogWatch raises the alarm when entries of a node's own log arrive from elsewhere.
type ownLogWatch struct {
	r *Running
	// restored is set if the node was restored from a backup. Until it signs, it expects to get back
	// the entries that it wrote after that backup.
	restored bool
	returned uint64 // entries handled so far
	next     uint64 // position after the last of them
}

// watchOwnLog makes the store report each batch to an [ownLogWatch]. Call it before the store opens.
func (r *Running) watchOwnLog() {
	w, count := &ownLogWatch{r: r, restored: restored(r.o.Data)}, r.o.committed
	r.o.committed = func(c store.Commit) {
		if count != nil {
			count(c)
		}
		if r.opened.Load() {
			w.check()
		}
	}
}

// check runs in the store's committer, so the alarm is on disk before anybody can read the entries.
func (w *ownLogWatch) check() {
	r := w.r
	own := r.node.store.OwnLog()
	if own.Returned == w.returned {
		return
	}
	alarm := health.Foreign{Network: r.node.Genesis().Network(), Origin: *r.node.own, First: max(own.FirstReturned, w.next), Last: own.LastReturned}
	alarm.First = min(alarm.First, alarm.Last)
	w.returned, w.next = own.Returned, own.LastReturned+1
	if w.restored && own.Signed == 0 {
		r.log.Info("peers returned entries that this node wrote after its backup", "first", alarm.First, "last", alarm.Last)
		return
	}
	r.log.Error("someone else used this node's key: its log has entries that it did not write", "first", alarm.First, "last", alarm.Last)
	if err := alarm.Raise(r.o.Data); err != nil {
		r.log.Error("cannot store the alarm", "error", err)
	}
}

// Revocation is evidence with which a key's owner freezes their own log.
type Revocation struct {
	Origin   ledger.Origin `json:"origin"`
	Seq      uint64        `json:"seq"` // the first position that no longer counts
	Warnings []string      `json:"warnings"`
	// File is an entry file with the evidence, which any party can import.
	File []byte `json:"-"`
}

// Revoke prepares the revocation of a key from the next position of its log, and changes nothing.
// running is the status of the node that has this ledger, or nil if it is stopped.
//
// A revoked signer counts as offline, so Revoke refuses unless a quorum of signers remains to
// approve the replacement.
func Revoke(n *Node, key ed25519.PrivateKey, running *health.Status) (*Revocation, error) {
	g, origin := n.Genesis(), ledger.OriginOf(key)
	if !g.MayWrite(origin) {
		return nil, &problem.NotMemberError{Origin: origin, Network: g.Name}
	}
	if n.store.EvidenceOf(origin) != nil {
		return nil, problem.Refuse(problem.ClassFailure, "already", "another party proposes its replacement", "the log of %s is frozen already", g.Parties.Of(origin))
	}
	signers, quorum := handover.Signers(g)
	others := slices.DeleteFunc(slices.Clone(signers), func(o ledger.Origin) bool { return o == origin || n.store.EvidenceOf(o) != nil })
	if len(others) < quorum && handover.IsSigner(g, origin) {
		return nil, problem.Refuse(problem.ClassFailure, "no-quorum", "replace the key in a change of parties instead, and do it at once",
			"without this key only %d of the %d signers that a change of parties needs would remain", len(others), quorum)
	}
	out := &Revocation{Origin: origin, Seq: n.store.Held().Undisputed(origin), Warnings: []string{}}
	if running == nil {
		out.Warnings = append(out.Warnings, "the node is not running, so this ledger may lack the key's newest entries, which then become disputed")
	} else if present := countPresent(running.Named, others); present < quorum {
		out.Warnings = append(out.Warnings, fmt.Sprintf("%d of the other signers are online; nothing is confirmed and the key cannot be replaced until %d are", present, quorum))
	}
	evidence, err := proof.Revoke(g, key, out.Seq)
	if err != nil {
		return nil, err
	}
	out.File, err = evidenceFile(g, evidence)
	return out, err
}

// countPresent returns how many of the given parties are online.
func countPresent(all []health.Party, wanted []ledger.Origin) (n int) {
	for _, p := range all {
		if slices.Contains(wanted, p.Origin) && (p.Own || p.Away == nil && p.Connection != health.NotConnected) {
			n++
		}
	}
	return n
}

// evidenceFile returns an entry file that holds only a piece of evidence.
func evidenceFile(g *ledger.Genesis, evidence *proof.Evidence) ([]byte, error) {
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	if err != nil {
		return nil, err
	}
	if err := w.WriteEvidence(evidence.Bytes()); err != nil {
		return nil, err
	}
	err = w.Close()
	return file.Bytes(), err
}

func (n consoleNode) Revocation() (file []byte, warnings []string, err error) {
	key, err := ReadIdentity(n.r.o.Data)
	if err != nil {
		return nil, nil, err
	}
	r, err := Revoke(n.r.node, key, new(n.r.Status()))
	if err != nil {
		return nil, nil, err
	}
	return r.File, r.Warnings, nil
}
