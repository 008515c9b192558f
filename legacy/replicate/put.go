package replicate

import (
	"context"
	"fmt"
	"regexp"

	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
	"pyvnode/legacy/dataroot"
)

// Put sends a record with `rput`. If the server finds its proof of work too weak, Put adds the work
// that original servers require, and sends it again. The content ID excludes the proof, so it remains
// the same record. A refusal is a [*client.RefusedError].
func Put(ctx context.Context, server Caller, kind string, fields *record.Dict) error {
	err := putWithWork(ctx, server, kind, fields)
	if refusal(err) != nil && containsAny(err, "Error on block hash", "'charmap' codec") && intactButNotASCII(fields) {
		return &client.RefusedError{Command: "rput", Reply: record.List{record.Text("ERR"), record.Text(notASCII)}}
	}
	return err
}

// notASCII replaces an original server's refusal, which would suggest damage.
const notASCII = "the record is intact, but has non-ASCII text, which PyvServer 1.1.0 cannot verify"

// intactButNotASCII reports whether a record is valid, and has text that an original server cannot hash.
func intactButNotASCII(fields *record.Dict) bool {
	packed, err := record.AppendPack(nil, fields)
	if err != nil || !dataroot.HasNonASCII(packed) {
		return false
	}
	_, _, err = record.Check(packed, 0)
	return err == nil
}

// putWithWork sends a record, and sends it again with more proof of work if the server asks for that.
func putWithWork(ctx context.Context, server Caller, kind string, fields *record.Dict) error {
	_, err := server.Do(ctx, "rput", kind, fields)
	if refusal(err) == nil || !wantsWork.MatchString(err.Error()) {
		return err
	}

	weak := weakRecord(fields)
	if weak == nil {
		return err
	}
	if _, linked := weak.Get(record.KeyLink); linked {
		return &client.RefusedError{Command: "rput", Reply: record.List{record.Text("ERR"), record.Text(weakAndLinked)}}
	}

	minter := record.Minter{Workers: 1} // leaves the other processors to the node
	if err := minter.Mint(ctx, weak); err != nil {
		return fmt.Errorf("add proof of work: %w", err)
	}
	_, err = server.Do(ctx, "rput", kind, weak.Dict())
	return err
}

// wantsWork matches the refusal of an original server, and that of a node that asks for no more work.
var wantsWork = regexp.MustCompile(`Insufficient hash strength|ends in zeros: \d, want at least [1-4]\b`)

const weakAndLinked = "the proof of work is too weak for this server, and adding more would change the record's _Link"

// weakRecord returns a copy of a record whose only fault is too little proof of work for an original
// server, or nil. Minting recomputes all hashes, so it would make an altered record look intact.
func weakRecord(fields *record.Dict) *record.Record {
	packed, err := record.AppendPack(nil, fields)
	if err != nil {
		return nil
	}
	if _, facts, err := record.Check(packed, 0); err != nil || facts.Strength >= record.DefaultStrength {
		return nil
	}

	weak, _ := record.Parse(packed) // Check has parsed it
	return weak
}
