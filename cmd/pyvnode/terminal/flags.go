package terminal

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/node/base/settings"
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
		f := flags.VarPF(&settingFlag{kind: s.Kind}, s.Flag(), "", settingUsage(s))
		if s.Kind == settings.KindBool {
			f.NoOptDefVal = "true"
		}
	}
}

// settingUsage describes a setting's flag, without repeating what its type already says.
func settingUsage(s settings.Setting) string {
	byDefault := " (default " + strings.Trim(s.DefaultText(), "`") + ")"
	switch s.Kind {
	case settings.KindBool:
		if s.Default == "true" {
			return fmt.Sprintf("%s (on unless --%s=false)", s.Help, s.Flag())
		}
		return s.Help
	case settings.KindPath:
		return s.Help + byDefault
	case settings.KindInteger:
		return fmt.Sprintf("%s; %d to %d%s", s.Help, s.Min, s.Max, byDefault)
	default:
		return s.Help + "; " + s.Allowed() + byDefault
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
	kind settings.Kind
}

func (f *settingFlag) String() string { return f.text }

// Type says how the flag is parsed. Numbers and paths stay text until package settings validates them.
func (f *settingFlag) Type() string {
	switch f.kind {
	case settings.KindBool:
		return "bool"
	case settings.KindList:
		return "list"
	default:
		return "string"
	}
}

func (f *settingFlag) Set(text string) error {
	if f.kind == settings.KindList && f.text != "" {
		text = f.text + "," + text
	}
	f.text = text
	return nil
}
