package node

import (
	"slices"
	"strings"

	"pyvnode/node/settings"
)

// reloaded are the settings that a node that runs takes up when they change.
var reloaded = []string{settings.LogLevel, settings.LogLevels, settings.Peers}

// Reload takes up what has changed in a configuration since an older one, as far as a node can that
// runs: levels of the log, peers that are new in their list, and TLS certificates. It logs which other
// settings have to wait for the next start. After an error all is as it was.
func (r *Running) Reload(old, c *settings.Config) error {
	peers, err := readPeerSetting(c)
	if err != nil {
		return err
	}
	level := strings.ToLower(c.LogLevel().String())
	if err := r.o.Levels.Set(append([]string{level}, c.LogLevels()...)...); err != nil {
		return err
	}
	r.net.Meet(peers)
	for _, s := range r.pages.all() {
		s.RenewCertificate()
	}
	r.log.Info("settings were read anew")
	waiting := slices.DeleteFunc(c.ChangedSince(old), func(name string) bool { return slices.Contains(reloaded, name) })
	if len(waiting) > 0 {
		r.log.Warn("some changed settings take effect only at the next start", "settings", strings.Join(waiting, ", "))
	}
	return nil
}
