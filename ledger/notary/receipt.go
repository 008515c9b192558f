package notary

import (
	"errors"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// The reasons that a file adds to those of package proof.
const (
	ReasonFile    proof.Reason = "file"    // the receipt's header line is invalid, or not its record's
	ReasonContent proof.Reason = "content" // the content is not the notarised file
)

// UncheckedDelivery is the limit that accompanies the receipt of a file.
const UncheckedDelivery = "whether anybody got the file: this concerns the record, not the file's delivery"

// FileOf returns the ID of the file that a JSON receipt is for, given its text and its header line. It does not
// verify the receipt.
func FileOf(text []byte, line string) (ledger.Hash, error) {
	r, err := proof.ParseReceipt(text)
	if err != nil {
		return ledger.Hash{}, err
	}
	add := Of(r.Entry)
	if !add.HasObject() || line == "" {
		return ledger.Hash{}, &proof.ReceiptError{Reason: ReasonFile, Err: errors.New(`it is not a file's receipt, which has the field "file"`)}
	}
	return add.FileID(), nil
}

// CheckReceipt checks line, the field "file" of a JSON receipt, against the receipt's verified entry.
// It also compares content, unless that is nil. Only that comparison authenticates the header's name
// and salt. The error is a [*proof.ReceiptError], unless content cannot be read.
func CheckReceipt(e *ledger.Entry, line string, content io.Reader) (Header, error) {
	if line == "" {
		err := errors.New(`it has no field "file", so it cannot be compared with a file`)
		return Header{}, &proof.ReceiptError{Reason: ReasonFile, Err: err}
	}

	add := Of(e)
	h, err := ParseHeader(line)
	if err == nil {
		err = add.CheckHeader(h)
	}
	if err != nil {
		return Header{}, &proof.ReceiptError{Reason: ReasonFile, Err: err}
	}
	if content == nil {
		return h, nil
	}

	err = add.CheckContent(h, content)
	if errors.Is(err, ErrMismatch) {
		return Header{}, &proof.ReceiptError{Reason: ReasonContent, Err: err}
	}
	return h, err
}
