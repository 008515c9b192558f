//go:build unix

package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/records"
)

// TestDemoElection runs the demo of an election, and then alters or leaves out each event in what an
// outsider gets of it. It also breaks one step of the demo after the other and wants it to fail
// there.
func TestDemoElection(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	pyvnode := filepath.Join(binary(t), "pyvnode")
	run := func(t *testing.T, work, breakAt string) (string, error) {
		return bash(t, ".", []string{"DEMO_BREAK=" + breakAt, "DEMO_MEMBERS=10"}, fmt.Sprintf("exec ../../../scripts/demo-election %q %q", pyvnode, work))
	}
	t.Run("whole", func(t *testing.T) {
		t.Parallel()
		work := t.TempDir()
		out, err := run(t, work, "")
		if err != nil || !strings.Contains(out, "All steps hold.") {
			t.Fatalf("%v\n%s", err, out)
		}
		alterElection(t, work)
		t.Run("verifier", func(t *testing.T) { verifyElsewhere(t, work) })
	})
	for step, number := range broken(map[string]string{"double": "2", "lost": "6", "stranger": "7", "away": "9", "fork": "11", "outsider": "12"}) {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			out, err := run(t, t.TempDir(), step)
			if err == nil || !strings.Contains(out, "FAILED") {
				t.Fatalf("it is broken, and the demo goes through:\n%s", out)
			}
			if at := lastStep(out); at != number {
				t.Errorf("it is broken, and the demo fails at %q instead of %q:\n%s", at, number, out)
			}
		})
	}
}

// TestDemoSecret runs the demo of a secret ballot, and checks that this program and the Python
// verifier count its export alike.
func TestDemoSecret(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	work := t.TempDir()
	script := fmt.Sprintf("exec ../../../scripts/demo-secret %q %q", filepath.Join(binary(t), "pyvnode"), work)
	if out, err := bash(t, ".", nil, script); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	recountElsewhere(t, filepath.Join(work, "election.entries"))
}

// broken returns those steps of a demo, with their numbers, that a test breaks to see them noticed: with PYVNODE_BREAKS=all
// (make soak) each of them, which takes a demo each, and otherwise the usual ones. One of one demo is enough there, since
// all have the checks of scripts/nodes.sh.
func broken(steps map[string]string, usual ...string) map[string]string {
	if os.Getenv("PYVNODE_BREAKS") == "all" {
		return steps
	}
	some := map[string]string{}
	for _, step := range usual {
		some[step] = steps[step]
	}
	return some
}

// exported is an entry file, taken apart.
type exported struct {
	genesis  *ledger.Genesis
	evidence [][]byte
	entries  []*ledger.Entry
}

func readExport(t *testing.T, file string) *exported {
	t.Helper()
	raw, err := os.Open(file)
	must(t, err)
	defer func() { _ = raw.Close() }()
	r, err := ledger.NewEntryFileReader(raw)
	must(t, err)
	x := &exported{genesis: r.Genesis()}
	for {
		kind, item, err := r.Next()
		if errors.Is(err, io.EOF) {
			return x
		}
		must(t, err)
		item = bytes.Clone(item)
		if kind == ledger.EvidenceItem {
			x.evidence = append(x.evidence, item)
			continue
		}
		e, err := ledger.DecodeEntry(item)
		must(t, err)
		x.entries = append(x.entries, e)
	}
}

// named reports whether an entry is the predecessor of another, or cited.
func (x *exported) named(hash ledger.Hash) bool {
	return slices.ContainsFunc(x.entries, func(e *ledger.Entry) bool {
		return slices.ContainsFunc(e.Header.Names(), func(n ledger.Named) bool { return n.Hash == hash })
	})
}

// write makes a whole entry file, with one entry changed or left out (nil).
func (x *exported) write(t *testing.T, index int, instead *ledger.Entry) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "altered.entries")
	f, err := os.Create(file)
	must(t, err)
	w, err := ledger.NewEntryFileWriter(f, x.genesis)
	must(t, err)
	for _, raw := range x.evidence {
		must(t, w.WriteEvidence(raw))
	}
	for i, e := range x.entries {
		if i == index {
			if e = instead; e == nil {
				continue
			}
		}
		must(t, w.Write(e))
	}
	must(t, w.Close())
	must(t, f.Close())
	return file
}

// alterElection alters each event of a finished ballot. The check of it compares the certificate, and the
// digest of all that is held, with the others'.
func alterElection(t *testing.T, work string) {
	x := readExport(t, filepath.Join(work, "election.entries"))
	certificate, err := os.ReadFile(filepath.Join(work, "certificate.json"))
	must(t, err)
	document, _, err := election.CheckCertificate(x.genesis, certificate)
	must(t, err)
	events, linked := alterEvents(t, x, []string{election.KindBallot, election.KindVote}, certificate, func(r *records.Reader) ([]byte, error) {
		c, err := ballots.NewElections(r, ballots.ElectionOptions{}).Certificate(t.Context(), ballots.BallotQuestion{Ballot: document.Ballot.String()}, nil)
		if err != nil {
			return nil, err
		}
		return c.Bytes, nil
	})
	if events < 40 || linked < events/2 {
		t.Errorf("only %d events, %d of them named by others", events, linked)
	}
	changedCertificates(t, x.genesis, certificate)
}

// recountElsewhere checks that the Python verifier counts a demo's export as this program does.
func recountElsewhere(t *testing.T, file string) {
	t.Helper()
	report := recounttest.NewVerifier(t).CompareFile(file)
	if n := report.Networks[0]; report.Fails || len(n.Ballots)+len(n.Books) == 0 {
		t.Errorf("the recount has %d ballots and %d books, and failing is %t", len(n.Ballots), len(n.Books), report.Fails)
	}
}

// verifyElsewhere gives what an outsider gets, whole and changed, to the verifier in Python.
func verifyElsewhere(t *testing.T, work string) {
	x := readExport(t, filepath.Join(work, "election.entries"))
	if len(x.evidence) == 0 {
		t.Fatal("nobody forked a log")
	}
	export, err := os.ReadFile(filepath.Join(work, "election.entries"))
	must(t, err)
	certificate, err := os.ReadFile(filepath.Join(work, "certificate.json"))
	must(t, err)
	cases := []ledgertest.Case{{Name: "export", Export: export}, {Name: "certificate", Certificate: certificate}}
	end := len(export) - sha256.Size
	for i := 1; i < 20; i++ {
		changed := bytes.Clone(export)
		changed[end*i/20] ^= 1 << (i % 8)
		sum := sha256.Sum256(changed[:end]) // as whoever changes a file would do
		copy(changed[end:], sum[:])
		cases = append(cases, ledgertest.Case{Name: fmt.Sprintf("export with another bit, %d", i), Reason: "changed", Export: changed})
		changed = bytes.Clone(certificate)
		changed[len(changed)*i/20] ^= 1
		cases = append(cases, ledgertest.Case{Name: fmt.Sprintf("certificate with another bit, %d", i), Reason: "changed", Certificate: changed})
	}
	ledgertest.Verifier(t, x.genesis, cases)
}

// alterEvents does to each event of an export what somebody might who passes it on, and wants the check
// that is meant for it to fail: the record's hash, the signature, the links, or the comparison of what
// comes out, and of the digest, with the others'. It returns how many events there are, and how many of
// them others name.
func alterEvents(t *testing.T, x *exported, kinds []string, outcome []byte, recount func(*records.Reader) ([]byte, error)) (events, linked int) {
	t.Helper()
	var all, digest ledger.Hash // of all that an export holds
	check := func(file string) error {
		r, err := datadir.OpenEntries(t.Context(), file, node.Options{}, nil)
		if err != nil {
			return err
		}
		defer func() { _ = r.Close() }()
		digest = r.Holding().Digest
		switch again, err := recount(r.Reader); {
		case err != nil:
			return err
		case !bytes.Equal(again, outcome):
			return errors.New("another outcome")
		case digest != all:
			return errors.New("another digest")
		}
		return nil
	}
	if err := check(x.write(t, -1, nil)); err == nil || err.Error() != "another digest" {
		t.Fatalf("the export as it is: %v", err)
	}
	all = digest
	t.Run("second recount of the unaltered export", func(t *testing.T) { recountElsewhere(t, x.write(t, -1, nil)) })
	refused := func(what string, index int, instead *ledger.Entry, says ...string) {
		t.Helper()
		err := check(x.write(t, index, instead))
		if err == nil || !slices.ContainsFunc(says, func(s string) bool { return strings.Contains(err.Error(), s) }) {
			t.Errorf("entry %d of %v, %s: %v; want %q", x.entries[index].Header.Seq, x.entries[index].Header.Origin, what, err, says)
		}
	}
	for i, e := range x.entries {
		if !slices.Contains(kinds, e.Header.Kind) {
			continue
		}
		events++
		altered := *e
		altered.Record = bytes.Clone(e.Record)
		altered.Record[len(altered.Record)/2] ^= 1
		refused("with one bit of its record flipped", i, &altered, "record")

		refused("with another sound record", i, x.forged(t, e), "signature", "depends on", "prev-mismatch") // whichever is looked at first
		if x.named(e.Hash) {
			linked++
			refused("left out", i, nil, "depends on")
		} else { // nobody misses it, and only a comparison with the others tells
			refused("left out", i, nil, "outcome", "digest")
		}
	}
	return events, linked
}

// forged returns an entry with another record, which is sound by itself, under the old signature.
func (x *exported) forged(t *testing.T, e *ledger.Entry) *ledger.Entry {
	t.Helper()
	r, err := record.Parse(e.Record)
	must(t, err)
	r.Payload().Set(record.Text("forged"), record.NewInt(1))
	must(t, record.Minter{Strength: x.genesis.StrengthOf(e.Header.Kind), Workers: 1}.Mint(t.Context(), r))
	text, err := r.Normal()
	must(t, err)
	h := e.Header
	h.RecordHash, h.RecordLen = ledger.RecordHash(text), uint32(len(text))
	made, err := ledger.DecodeEntry((&ledger.Entry{RawHeader: h.Append(nil), Signature: e.Signature, Record: text}).Append(nil))
	must(t, err)
	return made
}

// changedCertificates changes each number and hash of a certificate, and its form, and wants it to be
// refused: JSON readers differ about names in other letters, and names that stand twice.
func changedCertificates(t *testing.T, g *ledger.Genesis, raw []byte) {
	t.Helper()
	for name, instead := range map[string]string{`"results":`: `"Results":`, `{"certificate":1`: `{"certificate":1,"certificate":1`, `,"document":`: `, "document":`} {
		if _, _, err := election.CheckCertificate(g, bytes.Replace(raw, []byte(name), []byte(instead), 1)); err == nil {
			t.Errorf("the certificate is taken with %s in place of %s", instead, name)
		}
	}
	tried := 0
	for i, c := range raw {
		if c < '0' || c > '9' {
			continue
		}
		changed := bytes.Clone(raw)
		changed[i] = '0' + (c-'0'+1)%10
		if !json.Valid(changed) {
			continue
		}
		tried++
		if _, _, err := election.CheckCertificate(g, changed); err == nil {
			t.Errorf("the certificate is taken with byte %d changed from %c to %c: …%s…", i, c, changed[i], raw[max(0, i-40):min(len(raw), i+20)])
		}
	}
	if tried < 100 {
		t.Errorf("only %d changes were tried", tried)
	}
}
