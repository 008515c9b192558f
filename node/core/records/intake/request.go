package intake

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"pyvnode/ledger/document"
	"pyvnode/ledger/jsonscan"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/record"
	"pyvnode/node/client"
)

// DecodeRequest decodes JSON into req, and rejects unknown fields.
func DecodeRequest(text []byte, req *PutRequest) error {
	s := jsonscan.New(text)
	if err := ScanRequest(s, req); err != nil {
		return err
	}
	return s.End()
}

// ScanRequest is like [DecodeRequest] for the next value of a scanner.
func ScanRequest(s *jsonscan.Scanner, req *PutRequest) error {
	// A program that found no newest record may send "if_newest": null, which must not drop its
	// condition. Decoding null clears the pointer, while an omitted field leaves this marker in it.
	const omitted = "\xff" // decoded JSON is always valid UTF-8
	req.IfNewest = new(omitted)

	err := s.Fields([]jsonscan.Field{
		{Name: "kind", Into: &req.Kind},
		{Name: "payload", Into: &req.Payload},
		{Name: "json", Into: &req.JSON},
		{Name: "record", Into: &req.Record},
		{Name: "header", Into: &req.Header},
		{Name: "key", Into: jsonscan.Reader(req.scanKey)},
		{Name: "time", Into: &req.Time},
		{Name: "if_absent", Into: &req.IfAbsent},
		{Name: "if_newest", Into: &req.IfNewest},
		{Name: "replaces", Into: jsonscan.Reader(req.scanReplaces)},
		{Name: "to", Into: jsonscan.Reader(req.scanTo)},
		{Name: "public", Into: &req.Public},
	})

	switch {
	case req.IfNewest == nil:
		req.IfNewest = new("") // null becomes the empty string, which [PutRequest.check] rejects
	case *req.IfNewest == omitted:
		req.IfNewest = nil
	}

	if bad, ok := errors.AsType[*time.ParseError](err); ok {
		return fmt.Errorf("the time %q is not in RFC 3339 with a time zone, such as 2026-11-22T18:00:00Z", record.Shorten(bad.Value))
	}
	return err
}

// scanKey reads the key, and rejects one that decoding would alter.
func (req *PutRequest) scanKey(s *jsonscan.Scanner) error {
	text, err := s.Value()
	if err != nil {
		return err
	}

	if text[0] == '"' {
		req.Key = jsonscan.Unquote(text)
		err = CheckUnicode(text)
	} else {
		err = json.Unmarshal(text, &req.Key) // accepts null, and explains any other type
	}
	if err != nil {
		return fmt.Errorf(`the field "key": %w`, err)
	}
	return nil
}

// scanReplaces reads the replaced records. It rejects null, which must not turn the check off.
func (req *PutRequest) scanReplaces(s *jsonscan.Scanner) error {
	// An ID has 64 digits, so this leaves room for any layout of the longest list.
	const maxBytes = 8 << 10

	text, err := s.Value()
	if err != nil {
		return err
	}
	if len(text) > maxBytes {
		return fmt.Errorf(`the field "replaces" is too long: a record can replace at most %d others`, document.MaxReplaced)
	}
	req.Replaces = new(client.Replaced)
	if err := req.Replaces.UnmarshalJSON(text); err != nil {
		return fmt.Errorf(`the field "replaces": %w`, err)
	}
	return nil
}

// scanTo reads the recipients. Null becomes an empty list, which [PutRequest.check] rejects: it must not publish
// the document.
func (req *PutRequest) scanTo(s *jsonscan.Scanner) error {
	const maxBytes = 64 << 10 // leaves room for the longest names, with escapes

	text, err := s.Value()
	if err != nil {
		return err
	}
	var to []string
	if len(text) > maxBytes || json.Unmarshal(text, &to) != nil {
		return fmt.Errorf(`the field "to" is not a list of up to %d names`, notary.MaxRecipients)
	}
	req.To = append([]string{}, to...)
	return nil
}
