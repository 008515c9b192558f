package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/text/language"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/records"
)

// CheckOneStdin returns an error if more than one of files is standard input.
func CheckOneStdin(files ...string) error {
	used := 0
	for _, file := range files {
		if file == "-" {
			used++
		}
	}
	if used > 1 {
		return terminal.UsageError("only one input can come from standard input", "name a file for the other")
	}
	return nil
}

// ParseNetwork parses the value of --network. It ignores spaces, because minutes print the ID in groups.
func ParseNetwork(text string) (*ledger.Hash, error) {
	digits := strings.Join(strings.Fields(text), "")
	hash, err := ledger.ParseHash(strings.ToLower(digits))
	if err != nil {
		return nil, terminal.UsageError("--network: "+err.Error(), "\"pyvnode network show\" prints it on every node of the network")
	}
	return &hash, nil
}

// ParseRef parses a REF argument, and validates the value of --kind.
func ParseRef(text, kind string) (records.Reference, error) {
	ref, err := records.ParseReference(text)
	if err != nil {
		return ref, terminal.UsageError(err.Error(), "")
	}
	if kind != "" {
		if err := ledger.CheckKind(kind); err != nil {
			return ref, terminal.UsageError("--kind: "+err.Error(), "")
		}
	}
	return ref, nil
}

// AddPeriodFlags adds --since and --until.
func AddPeriodFlags(cmd *cobra.Command, p *books.Period) {
	cmd.Flags().StringVar(&p.Since, "since", "", "first day, YYYY-MM-DD")
	cmd.Flags().StringVar(&p.Until, "until", "", "last day, YYYY-MM-DD")
}

// AddLanguageFlag adds --language for a printed document.
func AddLanguageFlag(flags *pflag.FlagSet, to *string, what, otherwise string) {
	flags.StringVar(to, "language", "", "language of "+what+": "+locale.Names()+otherwise)
}

// ParseLanguage parses the value of --language. An empty name yields the zero tag.
func ParseLanguage(name string) (language.Tag, error) {
	tag, ok := locale.Find(name)
	if name != "" && !ok {
		return tag, terminal.UsageError("--language: want one of "+locale.Names(), "")
	}
	return tag, nil
}

// DataFlag returns " --data DIR" if the data directory was given as a flag, and "" otherwise.
// Suggested commands must repeat it, or "pyvnode run" would create a network in the default
// directory.
func (a *App) DataFlag() string {
	for _, v := range a.Config.Values() {
		if v.Name == settings.Data && v.Source == settings.FromFlag {
			return " --data " + v.Text
		}
	}
	return ""
}

// CountTrue returns the number of true values. Commands use it to reject flags that exclude each
// other.
func CountTrue(values ...bool) (n int) {
	for _, value := range values {
		if value {
			n++
		}
	}
	return n
}
