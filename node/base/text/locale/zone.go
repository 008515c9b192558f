package locale

import (
	"os"
	"strings"
	"sync"
	"time"
)

// LocalZone is the name under which [time.LoadLocation] returns this machine's time zone.
const LocalZone = "Local"

// OwnZone returns the name of the organisation's time zone, which is that of this machine. If the
// system has no IANA name for it, as on Windows, the name is "Local".
var OwnZone = sync.OnceValue(func() string {
	name, set := os.LookupEnv("TZ")
	if !set {
		name, _ = os.Readlink("/etc/localtime") // without the link, the name is unknown
	}
	if _, below, found := strings.Cut(name, "zoneinfo/"); found {
		name = below
	}
	name = strings.TrimPrefix(strings.TrimPrefix(name, ":"), "Etc/")

	if _, err := time.LoadLocation(name); err != nil || name == "" {
		return LocalZone
	}
	return name
})

// Zone returns the named time zone, or the organisation's if the name is empty or unknown.
func Zone(name string) *time.Location {
	for _, candidate := range []string{name, OwnZone()} {
		if zone, err := time.LoadLocation(candidate); err == nil && candidate != "" {
			return zone
		}
	}
	return time.Local
}

// ZoneLabel returns the name of a time's zone for display. A zone without an IANA name is abbreviated.
func ZoneLabel(at time.Time) string {
	if name := at.Location().String(); name != LocalZone {
		return name
	}
	return at.Format("MST")
}
