package bookvault

import "strings"

// columnSeparator precedes each further column in the text that the vault keeps for a booked line.
const columnSeparator = "¦ "

// The labels of those columns.
const (
	nameLabel     = "name:"
	fundLabel     = "fund:"
	categoryLabel = "category:"
	noName        = "no name"
)

// BankText is what the vault keeps of a booked line, for an examiner, and in case the line waits again.
type BankText struct {
	Text string
	// Name is the bank's name for the counterparty, which may be empty. It is nil if the entry has the same name.
	Name           *string
	Fund, Category string
	Unlabelled     string // the further columns, as releases up to 0.9.0 kept them
}

// String returns the stored form, which is also shown to people.
func (b BankText) String() string {
	clean := func(text string) string { return strings.ReplaceAll(text, columnSeparator, "| ") }
	parts := []string{clean(b.Text)}
	add := func(label, value string) {
		parts = append(parts, columnSeparator+strings.TrimSpace(label+" "+clean(value)))
	}
	switch {
	case b.Name == nil:
	case *b.Name == "":
		add(noName, "")
	default:
		add(nameLabel, *b.Name)
	}
	if b.Fund != "" {
		add(fundLabel, b.Fund)
	}
	if b.Category != "" {
		add(categoryLabel, b.Category)
	}
	return strings.TrimSpace(strings.Join(parts, " "))
}

// ParseBankText is the inverse of [BankText.String].
func ParseBankText(kept string) (b BankText) {
	parts := strings.Split(kept, columnSeparator)
	b.Text = strings.TrimSpace(parts[0])
	for _, part := range parts[1:] {
		part = strings.TrimSpace(part)
		switch label, value, _ := strings.Cut(part, " "); {
		case part == noName:
			b.Name = new("")
		case label == nameLabel:
			b.Name = &value
		case label == fundLabel:
			b.Fund = value
		case label == categoryLabel:
			b.Category = value
		default:
			b.Unlabelled = part
		}
	}
	return b
}

// Words returns the text and all further columns, without their labels.
func (b BankText) Words() string {
	words := []string{b.Text, b.Fund, b.Category, b.Unlabelled}
	if b.Name != nil {
		words = append(words, *b.Name)
	}
	return strings.Join(words, " ")
}
