package files

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"pyvnode/ledger/handover"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/proof"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
)

// Copy is a saved copy of a recorded file.
type Copy struct {
	Ref
	Header  string // the field "file" of its receipt
	Content io.Reader
}

// maxReceipt is the size limit of a receipt file, in bytes. One can have many handovers.
const maxReceipt = 2 * (proof.MaxReceipt + handover.MaxChain)

// ReadCopy returns the copy that a receipt file describes. Its content is nil, unless the receipt has a document.
func ReadCopy(receipt io.Reader) (Copy, error) {
	raw, err := io.ReadAll(io.LimitReader(receipt, maxReceipt))
	if err != nil {
		return Copy{}, fmt.Errorf("read the receipt: %w", err)
	}
	parts, err := proof.ParseReceiptFile(raw)
	if err != nil {
		return Copy{}, err
	}
	id, err := notary.FileOf(parts.Text, parts.File)
	c := Copy{Ref: Ref{ID: id.String()}, Header: parts.File}
	if parts.Content != "" {
		c.Content = base64.NewDecoder(base64.StdEncoding, strings.NewReader(parts.Content))
	}
	return c, err
}

// Import checks a copy against the ledger, and stores it in place of a missing or damaged one.
func (s *Service) Import(ctx context.Context, c Copy) (*client.File, error) {
	a := s.app
	header, err := notary.ParseHeader(c.Header)
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", `give the field "file" of the file's receipt`, "%v", err)
	}
	it, err := s.find(ctx, c.Ref)
	if err != nil {
		return nil, err
	}
	if err := s.checkImport(ctx, it); err != nil {
		return nil, err
	}

	var commit func() error
	if it.isDocument() {
		object, err := io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(header.Line()), c.Content), notary.MaxDocumentObject+1))
		if err != nil {
			return nil, fmt.Errorf("read the document: %w", err)
		}
		if _, err := it.add.Document(object); err != nil {
			return nil, errDiffers(it)
		}
		commit = func() error { return a.storeDocuments(ctx, []packedObject{{it.id, object}}, true) }
	} else {
		object, err := a.stage(ctx, header, c.Content)
		if err != nil {
			return nil, err
		}
		defer object.discard()
		if it.add.CheckObject(header, object.size, object.sum) != nil {
			return nil, errDiffers(it)
		}
		commit = func() error { return a.disk.commit(object.path, it.home(), it.id) }
	}

	a.adding.Lock()
	defer a.adding.Unlock()
	if it, err = a.item(ctx, it.id); err != nil {
		return nil, err
	}
	if err := s.checkImport(ctx, it); err != nil {
		return nil, err
	}
	if err := commit(); err != nil {
		return nil, err
	}
	return s.describeChanged(ctx, it)
}

func errDiffers(it item) error {
	return problem.Refuse(problem.ClassBad, "file-differs", "check that the file and the receipt belong together",
		"this is not %s, so nothing was stored", it.name())
}

// checkImport returns an error unless the node may store a copy of a file.
func (s *Service) checkImport(ctx context.Context, it item) error {
	if it.add == nil {
		return errNotRecorded(it)
	}
	if err := s.app.checkReadable(it); err != nil {
		return err
	}
	if err := s.app.limits.checkSpace(s.app.host.Data, it.add.Size); err != nil {
		return err
	}
	return s.app.checkQuota(ctx, it.add.party, it.holding, it.add.Size)
}
