package election_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
)

// TestSignaturesBindTheirInputs covers the ledger's Ed25519 signatures. They are deterministic, so one
// changes exactly when its key or the signed bytes do. Package sealed tests its own proofs.
func TestSignaturesBindTheirInputs(t *testing.T) {
	t.Parallel()
	key := func(in *ledgertest.Inputs) ed25519.PrivateKey { return ledgertest.Key(in.Text("key")) }
	statement := func(in *ledgertest.Inputs, s election.Statement) any {
		s.Network = in.Hash("network")
		s.Ballot = in.Hash("ballot")
		s.Reg = in.Hash("registration")
		s.N = uint64(in.Int("number"))
		if err := s.Sign(key(in)); err != nil {
			t.Error(err)
		}
		return s.Sig
	}
	const ofStatement = "key network ballot registration number "

	// checkpoint returns the last signature of a checkpoint, without the signer's name and key ID.
	checkpoint := func(in *ledgertest.Inputs, cosigned bool) any {
		doc := ledgertest.Cosigned(ledgertest.Doc("x", "xx", "cosigner x", "cosigner xx"))
		doc.Name = in.Text("network")
		g := ledgertest.Genesis(t, doc)
		c := proof.Checkpoint{Origin: ledger.OriginOf(key(in)), Size: uint64(in.Int("size")), Root: in.Hash("root")}
		signed, err := proof.SignCheckpoint(g, key(in), c)
		if err == nil && cosigned {
			by := "cosigner " + in.Text("cosigner")
			signed, err = signed.Cosign(g, ledgertest.Origin(by), ledgertest.Key(by), time.Unix(int64(in.Int("time")), 0))
		}
		if err != nil {
			t.Error(err)
			return nil
		}
		note := bytes.TrimSpace(signed.Note)
		return note[len(note)-ed25519.SignatureSize:]
	}
	truncated := map[string]string{"network-beyond-64-bits": "the root covers headers, which hold the whole ID"}

	ledgertest.CheckBindings(t, []ledgertest.Binding{{
		Name: "secret vote",
		Hashed: func(in *ledgertest.Inputs) any {
			return statement(in, election.Statement{Action: election.ActionCast, Sealed: []byte{in.Byte("vote")}})
		},
		Bound: ofStatement + "vote",
	}, {
		Name: "open vote or check-in",
		Hashed: func(in *ledgertest.Inputs) any {
			return statement(in, election.Statement{Action: election.ActionCast, Choices: election.Choices{in.Text("question"): {in.Text("option")}}})
		},
		Bound: ofStatement + "question option",
	}, {
		Name: "uncast or withdrawal",
		Hashed: func(in *ledgertest.Inputs) any {
			actions := []election.Action{1: election.ActionUncast, 2: election.ActionWithdraw}
			return statement(in, election.Statement{Action: actions[in.Int("action")]})
		},
		Bound: ofStatement + "action",
	}, {
		Name: "challenge",
		Hashed: func(in *ledgertest.Inputs) any {
			return statement(in, election.Statement{Action: election.ActionChallenge, Text: in.Text("text")})
		},
		Bound: ofStatement + "text",
	}, {
		Name: "entry",
		Hashed: func(in *ledgertest.Inputs) any {
			record := []byte{in.Byte("record")}
			return ledger.Sign(key(in), ledger.Header{
				Network:    in.Hash("network"),
				Origin:     in.Hash("origin"),
				Seq:        uint64(in.Int("seq")),
				Prev:       in.Hash("prev"),
				Root:       in.Hash("root"),
				Height:     uint64(in.Int("height")),
				Time:       uint64(in.Int("time")),
				Kind:       in.Text("kind"),
				RecordUUID: uuid.UUID{15: in.Byte("uuid")},
				RecordHash: ledger.RecordHash(record),
				RecordLen:  uint32(in.Int("length")),
				Seen: []ledger.Citation{{
					Origin: in.Hash("cited-origin"),
					Seq:    uint64(in.Int("cited-seq")),
					Hash:   in.Hash("cited-hash"),
					Height: uint64(in.Int("cited-height")),
				}},
				OriginProof: &ledger.OriginProof{in.Byte("origin-proof")},
			}, record).Signature
		},
		Bound: "key network origin seq prev root height time kind uuid record length " +
			"cited-origin cited-seq cited-hash cited-height origin-proof",
	}, {
		Name:   "checkpoint",
		Hashed: func(in *ledgertest.Inputs) any { return checkpoint(in, false) },
		Bound:  "key network size root",
		Exempt: truncated,
	}, {
		Name:   "cosignature",
		Hashed: func(in *ledgertest.Inputs) any { return checkpoint(in, true) },
		Bound:  "key network size root cosigner time",
		Exempt: truncated,
	}, {
		Name: "handover",
		Hashed: func(in *ledgertest.Inputs) any {
			return handover.Sign(key(in), in.Hash("network"), handover.Action(in.Text("action")), in.Hash("subject"))
		},
		Bound: "key network action subject",
	}})
}
