package report

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// roots maps account classes to the top-level account names from which accounting programs infer an
// account's type.
var roots = map[book.Class]string{book.Holding: "Assets", book.Receivable: "Assets", book.Liability: "Liabilities", book.Payable: "Liabilities",
	book.Income: "Income", book.Spending: "Expenses", book.Equity: "Equity"}

// Names assigns names to a book's accounts, funds and assets that are valid in both hledger and
// beancount. The names are unique, and stay the same as the book grows.
type Names struct {
	v        *book.Book
	accounts map[record.ContentID]string
	funds    map[record.ContentID]string
	assets   map[book.Asset]string
	taken    map[string]bool // asset names in use
}

// NamesOf returns the Names for a book.
func NamesOf(v *book.Book) *Names {
	n := &Names{v, map[record.ContentID]string{}, map[record.ContentID]string{}, map[book.Asset]string{}, map[string]bool{}}
	taken := map[string]bool{}
	take := func(root, label string, more ...string) string {
		name := root + ":" + part(label)
		for _, suffix := range more {
			if !taken[name] {
				break
			}
			name += "-" + suffix
		}
		taken[name] = true
		return name
	}
	for _, renamed := range []bool{false, true} { // original labels take precedence over renames
		for _, id := range v.Made() {
			digits, label := id.String(), v.Label(id)
			switch a := v.Account(id); {
			case a != nil && (label != a.Label) == renamed:
				n.asset(a.Asset)
				n.accounts[id] = take(roots[a.Class], label, n.assets[a.Asset], digits[:8], digits)
			case a == nil && (label != v.Fund(id).Label) == renamed:
				n.funds[id] = strings.TrimPrefix(take("", label, digits[:8], digits), ":")
			}
		}
	}
	return n
}

// Account returns the name of an account and fund pair, such as Assets:Bank:General.
func (n *Names) Account(at book.Cell) string { return n.accounts[at.Account] + ":" + n.funds[at.Fund] }

// Asset returns the name of an asset, such as USD.
func (n *Names) Asset(a book.Asset) string { return n.assets[a] }

// asset assigns an asset its upper-cased name, adding the decimal places if that name is taken.
func (n *Names) asset(a book.Asset) {
	if n.assets[a] != "" {
		return
	}
	name := strings.Trim(strings.ToUpper(a.Name()), "-")
	if name == "" || (name[0] >= '0' && name[0] <= '9') {
		name = "X" + name
	}
	if n.taken[name] {
		name += "-" + string(a[len(a)-1])
	}
	if n.taken[name] { // it differs only in case
		name = fmt.Sprintf("X%X", sha256.Sum256([]byte(a)))[:16]
	}
	n.assets[a], n.taken[name] = name, true
}

// part converts a label to an account name component: letters, digits and hyphens, starting with a
// capital or digit. Labels in scripts without capitals get the prefix "X-".
func part(label string) string {
	const most = 60 // letters
	var out []rune
	for _, r := range norm.NFC.String(label) {
		switch {
		case len(out) == most:
		case unicode.IsLetter(r) || unicode.Is(unicode.Nd, r):
			out = append(out, r)
		case !unicode.IsMark(r) && len(out) > 0 && out[len(out)-1] != '-':
			out = append(out, '-')
		}
	}
	text := strings.Trim(string(out), "-")
	if text == "" {
		return "X"
	}
	first := []rune(text)
	if first[0] = unicode.ToUpper(first[0]); !unicode.IsUpper(first[0]) && !unicode.Is(unicode.Nd, first[0]) {
		return "X-" + text
	}
	return string(first)
}
