package site

import (
	"slices"

	"pyvnode/node/base/settings"
)

// Settings lists the node's settings.
type Settings []settings.Value

// IsFixed reports whether the operator configured a setting outside the console, which takes
// precedence.
func (s Settings) IsFixed(name string) bool {
	i := slices.IndexFunc(s, func(v settings.Value) bool { return v.Name == name })
	return i >= 0 && s[i].Source != settings.FromDefault && s[i].Source != settings.FromConsole
}

// Text returns a setting's value, or "" if there is no such setting.
func (s Settings) Text(name string) string {
	i := slices.IndexFunc(s, func(v settings.Value) bool { return v.Name == name })
	if i < 0 {
		return ""
	}
	return s[i].Text
}
