package ballots

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/currency"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// NoAmount is the amount with which an amendment removes a motion's spending limit.
const NoAmount = "none"

// currencySigns maps unambiguous currency signs to their codes. It omits $, which many currencies
// share.
var currencySigns = map[string]string{"£": "GBP", "€": "EUR"}

// thousands matches a whole number with commas, which are unambiguous after a currency's sign.
var thousands = regexp.MustCompile(`^[0-9]{1,3}(,[0-9]{3})+$`)

// withCurrencyCode rewrites an amount such as £4,000 as 4000 GBP, and returns other text unchanged.
func withCurrencyCode(text string) string {
	for sign, code := range currencySigns {
		if number, ok := strings.CutPrefix(strings.TrimSpace(text), sign); ok {
			if number = strings.TrimSpace(number); thousands.MatchString(number) {
				number = strings.ReplaceAll(number, ",", "")
			}
			return number + " " + code
		}
	}
	return text
}

// ParseAmount parses a spending limit: a number and a currency code, such as 4000 GBP, or £4,000. Any
// other asset needs its decimal places, as in 500 rice-kg/0.
func ParseAmount(text string) (a book.Amount, err error) {
	words := strings.Fields(withCurrencyCode(text))
	if len(words) > 1 {
		a.Asset, _ = book.ParseAsset(withPlaces(words[len(words)-1])) // reported below
	}
	if a.Asset == "" {
		return a, fmt.Errorf("%q is not an amount: want a number and a currency code, such as 4000 GBP", record.Shorten(text))
	}
	a.Units, err = a.Asset.Units(strings.Join(words[:len(words)-1], " "))
	return a, err
}

// withPlaces completes an ISO 4217 code with its decimal places, and returns other text unchanged.
func withPlaces(code string) string {
	unit, err := currency.ParseISO(code)
	if err != nil {
		return code
	}
	places, _ := currency.Standard.Rounding(unit)
	return fmt.Sprintf("%v/%d", unit, places)
}

// formatAmount is the inverse of [ParseAmount]. It returns "" for the zero amount.
func formatAmount(a book.Amount) string {
	switch {
	case a.Units == 0:
		return ""
	case withPlaces(a.Asset.Name()) == string(a.Asset):
		return a.Asset.Text(a.Units) + " " + a.Asset.Name()
	}
	return a.Asset.Text(a.Units) + " " + string(a.Asset)
}

// setAmount gives a question a spending limit, and states it in the last line of the details.
func setAmount(q *election.Question, amount, lang string) (err error) {
	if amount == "" || strings.EqualFold(amount, NoAmount) {
		return nil
	}
	if !q.Motion {
		return errors.New("only a motion can have an amount")
	}
	if q.Amount, err = ParseAmount(amount); err != nil {
		return err
	}
	q.Details = strings.TrimSpace(withoutLimitLine(q.Details) + "\n" + election.LimitLine(wordsOf(lang).limit, q.Amount))
	return nil
}

// withoutLimitLine removes the line that setAmount adds, in any language.
func withoutLimitLine(text string) string {
	start := strings.LastIndex(text, "\n") + 1
	label, amount, _ := strings.Cut(text[start:], ": ")
	for _, words := range wordsByLanguage {
		if label == words.limit && len(strings.Fields(amount)) == 2 {
			return strings.TrimSpace(text[:start])
		}
	}
	return text
}

// TypedDetails returns the details without the line that states the amount.
func (q DraftQuestion) TypedDetails() string {
	if q.Amount == "" {
		return q.Details
	}
	return withoutLimitLine(q.Details)
}

// Wording returns the operative text of the motion at an index, without the line that states its amount.
func (d *BallotDraft) Wording(question int) string {
	q := &d.Questions[question]
	return election.WordingOf(d.Title, q.Text, q.TypedDetails(), false)
}

// Normalised returns a copy of the draft whose questions are as a defined ballot reports them: with
// their IDs, options and defaults. The error is an [*records.InputError].
func (d *BallotDraft) Normalised(lang string) (*BallotDraft, error) {
	if err := d.checkSize(); err != nil {
		return nil, &records.InputError{Reason: records.BadDraft, Detail: "this ballot cannot be defined: " + err.Error()}
	}

	out := *d
	out.Title, out.Questions = strings.TrimSpace(d.Title), slices.Clone(d.Questions)
	for i, q := range out.Questions {
		for n := i + 1; q.ID == ""; n++ {
			id := "q" + strconv.Itoa(n)
			if !slices.ContainsFunc(out.Questions, func(other DraftQuestion) bool { return other.ID == id }) {
				q.ID = id
			}
		}
		defined, err := q.question(i, lang)
		if err != nil {
			return nil, &records.InputError{Reason: records.BadDraft, Detail: "this ballot cannot be defined: " + err.Error()}
		}
		out.Questions[i] = draftQuestion(&defined)
	}
	return &out, nil
}
