package nodecmd

import (
	"encoding/json"
	"strconv"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/settings"
)

// setting is one setting in the output of "config show".
type setting struct {
	Name   string          `json:"name"`
	Value  json.RawMessage `json:"value"`
	Source settings.Source `json:"source"`
	Where  string          `json:"where,omitempty"`
}

func newConfigCmd(a *cli.App) *cobra.Command {
	cmd := cli.Group("config", "Show the settings")
	cmd.AddCommand(&cobra.Command{
		Use:   "show",
		Short: "Show every setting and where its value comes from",
		Long: `Prints every setting with its value and its source: default, configuration file, environment variable or flag. Later
sources override earlier ones.`,
		Example: `  pyvnode config show`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE:    func(*cobra.Command, []string) error { return showConfig(a) },
	})
	return cmd
}

// settingJSON encodes a value as it appears in the configuration file.
func settingJSON(v settings.Value) (json.RawMessage, error) {
	switch v.Kind {
	case settings.KindInteger, settings.KindBool:
		return json.RawMessage(v.Text), nil
	case settings.KindList:
		return json.Marshal(v.List())
	}
	return json.Marshal(v.Text)
}

func showConfig(a *cli.App) error {
	if a.JSON() {
		out := struct {
			File     string    `json:"file,omitempty"`
			Settings []setting `json:"settings"`
		}{File: a.Config.File}
		for _, v := range a.Config.Values() {
			value, err := settingJSON(v)
			if err != nil {
				return err
			}
			out.Settings = append(out.Settings, setting{Name: v.Name, Value: value, Source: v.Source, Where: v.Where})
		}
		return terminal.PrintJSON(a.Stdout, out)
	}
	rows := [][3]string{{"SETTING", "VALUE", "SOURCE"}}
	for _, v := range a.Config.Values() {
		source := string(v.Source)
		if v.Where != "" {
			source += " " + v.Where
		}
		value := v.Text
		if value == "" {
			value = "(" + v.Unset + ")"
		}
		if v.Kind == settings.KindPath && terminal.Printable(value) != value {
			value = strconv.Quote(value)
		}
		rows = append(rows, [3]string{v.Name, value, source})
	}
	for _, r := range rows {
		if err := terminal.Columns(a.Stdout, []int{20, 24, 0}, r[:]...); err != nil {
			return err
		}
	}
	return nil
}
