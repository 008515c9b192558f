package ledgerapi

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
)

// AwaitReceived waits until each recipient of a private record says that it has the document, or ctx is done.
func (s *Service) AwaitReceived(ctx context.Context, id ledger.Hash) (err error) {
	records.Await(ctx, s.Reader.Store(), s.Live, func() bool {
		err = s.Documents.CheckReceived(context.WithoutCancel(ctx), id)
		return err == nil || explain.Error(err).Class != problem.ClassPending
	})
	return err
}

// Attach adds the document of a private record to its receipt. It leaves out one that is hidden or erased, and
// returns an error for one that the caller could expect.
func Attach(receipt *client.Receipt, doc follow.Document) error {
	if doc.Object != nil {
		receipt.File, receipt.Content = notary.ReceiptFields(doc.Object)
		return nil
	}
	switch doc.State {
	case "waiting", "undelivered", "missing", "damaged":
		return problem.Refuse(problem.ClassFailure, "file-"+doc.State, "ask again once this node has it, or ask another holder",
			"the receipt would lack the record's document, which is %s", doc.State)
	}
	return nil
}
