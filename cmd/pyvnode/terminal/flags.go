package terminal

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/node/settings"
)

// Filters for [AddSettings] that select which settings a command accepts as flags.
func OfEveryCommand(s settings.Setting) bool { return !s.Run }
func OfRun(s settings.Setting) bool          { return s.Run }
func OfWriting(s settings.Setting) bool      { return s.Name == settings.Alone }

// AddSettings adds a flag for each wanted setting. [GivenSettings] returns their values.
func AddSettings(flags *pflag.FlagSet, wanted func(settings.Setting) bool) {
	for _, s := range settings.Table() {
		if !wanted(s) {
			continue
		}
		help := s.Help + "; " + s.Allowed() + " (default " + strings.Trim(s.DefaultText(), "`") + ")"
		switch s.Kind {
		case settings.KindBool:
			flags.Var(&settingFlag{kind: "bool"}, s.Flag(), help)
			flags.Lookup(s.Flag()).NoOptDefVal = "true"
		case settings.KindList:
			flags.Var(&settingFlag{kind: "list", list: true}, s.Flag(), help)
		default:
			flags.Var(&settingFlag{kind: "string"}, s.Flag(), help)
		}
	}
}

// GivenSettings returns the settings given on the command line.
func GivenSettings(cmd *cobra.Command) map[string]string {
	given := map[string]string{}
	for _, s := range settings.Table() {
		if f := cmd.Flags().Lookup(s.Flag()); f != nil && f.Changed {
			given[s.Name] = f.Value.String()
		}
	}
	return given
}

// settingFlag is the flag value of a setting. Repeating a list flag appends to it.
type settingFlag struct {
	text string
	kind string
	list bool
}

func (f *settingFlag) String() string { return f.text }

func (f *settingFlag) Type() string { return f.kind }

func (f *settingFlag) Set(text string) error {
	if f.list && f.text != "" {
		text = f.text + "," + text
	}
	f.text = text
	return nil
}
