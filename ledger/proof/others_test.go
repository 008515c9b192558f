package proof_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

// TestTorchwood gives receipts and their network's policy to the third-party tool Torchwood. The
// tool must accept them, and reject every receipt in which a byte of the proof was changed. It
// requires signatures from all logs in a policy, so the test's policy names only the receipts' log.
func TestTorchwood(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	g, entries, s := cosignedLog(t, 7, "bob", "carol", "dave")
	var text bytes.Buffer
	if err := proof.WritePolicy(&text, g, []ledger.Origin{ledgertest.Origin("alice")}); err != nil {
		t.Fatal(err)
	}
	policy, err := torchwood.ParsePolicy(text.Bytes())
	if err != nil {
		t.Fatalf("%v\n%s", err, &text)
	}
	accepts := func(p []byte, leaf ledger.Hash) bool {
		extra, err := torchwood.ProofExtraData(p)
		return err == nil && tlog.RecordHash(extra) == tlog.Hash(leaf) && torchwood.VerifyProof(policy, tlog.Hash(leaf), p) == nil
	}
	for i, e := range entries {
		_, p, found := bytes.Cut(receiptOf(t, entries, uint64(i), s).Append(nil), []byte("\n\n"))
		if !found || !accepts(p, e.Hash) {
			t.Fatalf("the receipt of entry %d is refused:\n%s", i, p)
		}
		for at := range p {
			if at+1 < len(p) && p[at+1] == '=' {
				continue // bits that say nothing in base64, which it reads past
			}
			changed := slices.Clone(p)
			changed[at] ^= 1
			if accepts(changed, e.Hash) {
				t.Errorf("entry %d: byte %d of the proof can be another one: %q", i, at, changed[max(0, at-20):min(len(changed), at+20)])
			}
		}
	}
	_, _, two := cosignedLog(t, len(entries), "bob", "carol")
	_, few, _ := bytes.Cut(receiptOf(t, entries, 0, two).Append(nil), []byte("\n\n"))
	if accepts(few, entries[0].Hash) {
		t.Error("two cosigners are enough for torchwood, and not for the network")
	}
}

// TestTorchwoodVectors gives it the receipts that all verifiers are tried with. What it covers begins with
// the checkpoint: it must take each that holds, and refuse each in which something is wrong from there on,
// but for forms that C2SP leaves open.
func TestTorchwoodVectors(t *testing.T) {
	t.Parallel()
	v := makeVectors(t)
	looser := []string{"a fourth line, signed", "a signature in loose base64", "a stranger's signature in loose base64"}
	refused := 0
	for _, c := range v.Cases {
		r, err := proof.ParseReceipt([]byte(c.Receipt))
		if err != nil || !slices.Contains([]proof.Reason{"", proof.ReasonCheckpoint, proof.ReasonPath, proof.ReasonQuorum}, c.Reason) {
			continue
		}
		var text bytes.Buffer
		if err := proof.WritePolicy(&text, v.genesisOf(t, c), []ledger.Origin{r.Entry.Header.Origin}); err != nil {
			t.Fatal(err)
		}
		policy, err := torchwood.ParsePolicy(text.Bytes())
		if err != nil {
			t.Fatalf("%s: %v\n%s", c.Name, err, &text)
		}
		_, p, _ := strings.Cut(c.Receipt, "\n\n")
		err = torchwood.VerifyProof(policy, tlog.Hash(r.Entry.Hash), []byte(p))
		if (err == nil) != (c.Reason == "" || slices.Contains(looser, c.Name)) {
			t.Errorf("%s: torchwood says %v, and we say %q", c.Name, err, c.Reason)
		}
		if err != nil {
			refused++
		}
	}
	if refused < 20 {
		t.Errorf("torchwood refused %d receipts only", refused)
	}
}
