package election

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"unicode"

	"pyvnode/ledger/record"
)

// Limits on the fields that explain a ballot to its voters, in bytes. These fields do not affect
// the count and release 0.1.0 ignores them, so an invalid value is dropped when a record is
// decoded. It never makes the record malformed.
const (
	MaxDetails   = 16000 // text of a motion
	MaxStatement = 2000  // statement of a candidate
	MaxLink      = 500
)

// ValidLink reports whether link can be an option's link: an absolute http or https URL of at most
// [MaxLink] bytes. User information and invisible characters are rejected, because they can
// disguise the host.
func ValidLink(link string) bool {
	hidden := func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }
	if len(link) > MaxLink || strings.ContainsFunc(link, hidden) {
		return false
	}
	u, err := url.Parse(link)
	isWeb := strings.HasPrefix(link, "https://") || strings.HasPrefix(link, "http://")
	return err == nil && isWeb && u.Hostname() != "" && u.User == nil
}

// validateExplanation rejects the values that decoding would drop.
func (q *Question) validateExplanation() error {
	switch {
	case len(q.Details) > MaxDetails:
		return fmt.Errorf("the details have %d bytes, at most %d are allowed", len(q.Details), MaxDetails)
	case q.Amount.Units != 0 && !q.statesAmount(q.Amount):
		return errors.New("only a motion has an amount, and its details must end with it")
	case q.Shuffle && q.Motion:
		return errors.New("the answers of a motion cannot be shuffled")
	}
	for _, o := range q.Options {
		switch {
		case len(o.Statement) > MaxStatement:
			return fmt.Errorf("option %q: the statement has %d bytes, at most %d are allowed", o.ID, len(o.Statement), MaxStatement)
		case o.Link != "" && !ValidLink(o.Link):
			return fmt.Errorf("option %q: want a link that starts with https:// or http://, of at most %d bytes", o.ID, MaxLink)
		}
	}
	return nil
}

// lenientText decodes a text that does not affect the count. It returns "" for an invalid value.
func (f *fields) lenientText(key string, longest int) string {
	v, _ := f.Dict.Get(record.Text(key))
	if text, _ := v.(record.Text); len(text) <= longest {
		return string(text)
	}
	return ""
}

// link decodes an option's link. It returns "" for an invalid value.
func (f *fields) link() string {
	if link := f.lenientText(fieldLink, MaxLink); ValidLink(link) {
		return link
	}
	return ""
}
