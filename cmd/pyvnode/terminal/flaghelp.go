package terminal

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/node/base/settings"
)

// A FlagGroup is a heading in the help, and the space-separated names of the flags under it.
type FlagGroup struct {
	Title string
	Usual string // always shown
	More  string // shown only by "help COMMAND"
}

// flagsText lists a command's flags: first those in no group, and then each group. Unless all is
// set, it leaves out the rarely used and the global ones, and says how to see them.
func flagsText(cmd *cobra.Command, groups []FlagGroup, all bool) string {
	rest := visibleFlags(cmd.LocalFlags())
	take := func(names string) (taken []*pflag.Flag) {
		for name := range strings.FieldsSeq(names) {
			if i := slices.IndexFunc(rest, func(f *pflag.Flag) bool { return f.Name == name }); i >= 0 {
				taken = append(taken, rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
		return taken
	}

	var grouped strings.Builder
	omitted := "Global flags, such as --data"
	for _, group := range groups {
		shown := take(group.Usual)
		if more := take(group.More); all {
			shown = append(shown, more...)
		} else if len(more) > 0 {
			omitted = "These are the usual flags. To see all"
		}
		grouped.WriteString(flagList(group.Title, shown))
	}

	text := flagList("Flags", rest) + grouped.String()
	if all {
		return text + flagList("Global flags", visibleFlags(cmd.InheritedFlags()))
	}

	fullHelp := slices.Insert(strings.Fields(cmd.CommandPath()), 1, "help")
	return text + "\n" + paragraphs(omitted+": "+strings.Join(fullHelp, " ")) + "\n"
}

// visibleFlags returns the flags to describe. The reader has evidently found --help already.
func visibleFlags(set *pflag.FlagSet) (flags []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Deprecated == "" && f.Name != "help" {
			flags = append(flags, f)
		}
	})
	return flags
}

// flagList lists flags under a title. It returns "" if there are none.
func flagList(title string, flags []*pflag.Flag) string {
	const column = 24
	if len(flags) == 0 {
		return ""
	}

	var b strings.Builder
	b.WriteString("\n" + title + ":\n")
	for _, f := range flags {
		syntax, meaning := DescribeFlag(f)
		if f.Shorthand != "" {
			syntax = "-" + f.Shorthand + ", " + syntax
		}
		b.WriteString(entryText(syntax, column, meaning))
	}
	return b.String()
}

// DescribeFlag returns a flag's syntax, such as "--data path", and its description with any default.
func DescribeFlag(f *pflag.Flag) (syntax, meaning string) {
	value, meaning := pflag.UnquoteUsage(f)
	if value == "string" || value == "stringArray" {
		value = textType(f)
	}

	syntax = "--" + f.Name
	if value != "" && f.NoOptDefVal == "" {
		syntax += " " + value
	}
	if d := f.DefValue; f.Value.Type() != "bool" && d != "" && d != "0" && d != "[]" {
		meaning += " (default " + d + ")"
	}
	return syntax, meaning
}

// pathFlags take a path in every command that has them, as do flags that end in "-file".
var pathFlags = []string{
	"cards", "check", "config", "dir", "file", "genesis", "identity", "in", "output", "plan", "png", "print", "receipt",
	"slip", "tables",
}

// textType names the type of a flag that pflag parses as text.
func textType(f *pflag.Flag) string {
	setting, isSetting := f.Value.(*settingFlag)
	switch {
	case isSetting && setting.kind == settings.KindInteger:
		return "int"
	case isSetting && setting.kind == settings.KindPath:
		return "path"
	case strings.HasSuffix(f.Name, "-file"), slices.Contains(pathFlags, f.Name):
		return "path"
	case f.Name == "date", f.Name == "amount":
		return f.Name
	default:
		return "string"
	}
}
