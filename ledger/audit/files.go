package audit

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

// EntryFile audits all networks in an entry file. Damage to the file is a finding and stops the
// reading, but the part before it is still audited. Errors come only from the reader or the context.
func EntryFile(ctx context.Context, r io.Reader, o Options) (*Report, error) {
	start := time.Now()
	report := &Report{Source: "entries"}
	file, err := ledger.NewEntryFileReader(r)
	if errors.Is(err, ledger.ErrEntryFile) {
		report.where("byte 0", ReasonFile, "%v", err)
		report.finish(start)
		return report, nil
	}
	if err != nil {
		return nil, err
	}
	if report, err = fileNetwork(ctx, file, o); err != nil {
		return nil, err
	}

	handovers, err := handover.ChainOf(file)
	if err != nil {
		report.where("handovers", ReasonFile, "%v", err)
	}
	next := func(_ ledger.Hash, o Options) (*Report, error) {
		if file == nil {
			return nil, nil
		}
		_, _, end := file.Next() // anything but io.EOF has been reported
		where := fmt.Sprintf("byte %d", file.Offset())
		switch file, err = file.Predecessor(); {
		case file != nil:
			return fileNetwork(ctx, file, o)
		case !errors.Is(err, ledger.ErrEntryFile):
			return nil, err
		case end == io.EOF:
			report.where(where, ReasonFile, "%v", err)
		}
		return nil, nil
	}
	if err := report.addEarlier(handovers, o, next); err != nil {
		return nil, err
	}
	if _, err := next(ledger.Hash{}, o); err != nil { // reports anything that follows the first network
		return nil, err
	}
	return report, nil
}

// fileNetwork audits one network of an entry file.
func fileNetwork(ctx context.Context, file *ledger.EntryFileReader, o Options) (*Report, error) {
	start := time.Now()
	report := &Report{Source: "entries"}
	g := file.Genesis()
	report.setGenesis(g)
	scratch := newScratch()
	defer scratch.close()
	chain := newChain(g, report, !o.SkipSignatures, scratch)
	chain.file = true
	first, err := chain.readEvidence(file, g)
	if err == nil {
		progress := progressOf(o, 0)
		err = checkAll(ctx, entriesOf(file, first), o, g, nil, func(it *item) {
			chain.accept(it)
			progress(report.Entries)
		})
	}
	if errors.Is(err, ledger.ErrEntryFile) {
		report.where(fmt.Sprintf("byte %d", file.Offset()), ReasonFile, "%v", err)
		err = nil
	}
	if err != nil && err != io.EOF {
		return nil, err
	}
	report.Frontier = chain.finish()
	chain.checkDisputed()
	if report.Counted, err = chain.newRecount().finish(ctx); err != nil {
		return nil, err
	}
	if err := scratch.check(report); err != nil {
		return nil, err
	}
	report.Forks = chain.forks()
	report.finish(start)
	return report, nil
}

// readEvidence reads the evidence at the start of a file and determines which logs are frozen. It
// returns the first entry, or the file's error, which is [io.EOF] if there are no entries.
func (c *chain) readEvidence(file *ledger.EntryFileReader, g *ledger.Genesis) (rawEntry, error) {
	for {
		where := fmt.Sprintf("byte %d", file.Offset())
		kind, item, err := file.Next()
		if err != nil || kind == ledger.EntryItem {
			return rawEntry{bytes: item, where: where}, err
		}
		ev, err := proof.ParseEvidence(item)
		if err != nil {
			c.report.where(where, ReasonEvidence, "%v", err)
			continue
		}
		if err := c.inOrder.Evidence(ev.Origin()); err != nil {
			c.report.where(where, ReasonFile, "%v", err)
		}
		if errors.Is(ev.Verify(g), proof.ErrTwoKinds) {
			continue
		}
		c.freeze(where, ev, g)
	}
}

// entriesOf yields first, followed by the file's remaining entries.
func entriesOf(file *ledger.EntryFileReader, first rawEntry) iter.Seq2[rawEntry, error] {
	return func(yield func(rawEntry, error) bool) {
		for ok := yield(first, nil); ok; {
			at := file.Offset()
			_, b, err := file.Next() // only entries can follow an entry
			if err == io.EOF {
				return
			}
			if err != nil {
				yield(rawEntry{}, err)
				return
			}
			ok = yield(rawEntry{bytes: b, where: fmt.Sprintf("byte %d", at)}, nil)
		}
	}
}

// JSONLines audits the records in a JSON Lines export: normal form, hash, proof, link and content
// ID. Such an export has no signatures and no genesis document, so the audit shows that each record
// is intact, but not who published it or that its proof of work meets the network's requirement.
func JSONLines(ctx context.Context, r io.Reader, o Options) (*Report, error) {
	start := time.Now()
	report := &Report{Source: "records"}
	in := bufio.NewReaderSize(r, ledger.MaxJSONLine)
	progress := progressOf(o, 0)
	var checker record.Checker
	for line := 1; ; line++ {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		text, err := in.ReadSlice('\n')
		where := fmt.Sprintf("line %d", line)
		if errors.Is(err, bufio.ErrBufferFull) {
			report.Entries++
			report.where(where, ReasonFile, "longer than %d bytes", ledger.MaxJSONLine)
			for errors.Is(err, bufio.ErrBufferFull) {
				_, err = in.ReadSlice('\n')
			}
			if err == nil {
				continue
			}
			if err == io.EOF {
				break
			}
		}
		if err != nil && err != io.EOF {
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		if len(bytes.TrimSpace(record.TrimMark(text))) > 0 { // imports skip blank lines too
			if err == io.EOF {
				report.where(where, ReasonFile, "cut short: the last line has no newline")
			}
			report.Entries++
			auditLine(report, &checker, where, text)
			progress(report.Entries)
		}
		if err == io.EOF {
			break
		}
	}
	report.finish(start)
	return report, nil
}

func auditLine(report *Report, checker *record.Checker, where string, text []byte) {
	line, err := ledger.ParseJSONLine(text)
	if err != nil {
		report.where(where, ledger.ReasonEncoding, "%v", err)
		return
	}
	normal, err := line.Record.Normal()
	if err != nil {
		report.where(where, ledger.ReasonEncoding, "%v", err)
		return
	}
	facts, err := checker.Check(normal, 0)
	var bad *record.Error
	switch {
	case errors.As(err, &bad):
		report.where(where, ledger.Reason(bad.Reason), "%s", bad.Detail)
	case err != nil:
		report.where(where, ledger.ReasonEncoding, "%v", err)
	case line.ContentID != nil && *line.ContentID != facts.ContentID:
		report.where(where, ledger.ReasonRecordHash, "the line says content %v, the record has %v", *line.ContentID, facts.ContentID)
	default:
		report.Records++
	}
}
