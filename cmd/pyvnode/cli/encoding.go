package cli

import (
	"strings"

	"github.com/spf13/pflag"

	"pyvnode/node/base/text/sheet"
)

// AddEncodingFlag adds --encoding for a table, which what names in the help.
func AddEncodingFlag(flags *pflag.FlagSet, to *string, what string) {
	flags.StringVar(to, "encoding", "", "encoding of "+what+", if it is not UTF-8: "+strings.Join(sheet.Encodings(), ", "))
}
