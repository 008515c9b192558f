//go:build linux

package e2e

import (
	"flag"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

var platforms = flag.String("platforms", "linux/"+runtime.GOARCH, "comma-separated `platforms` for TestPlatforms")

// TestPlatforms builds the program for each platform, and takes it through the manual's tour, a
// running node, a backup and a restore. Every foreign platform needs a full build and an emulator, so
// only "make release-check" asks for those. It is not parallel, because it uses the default ports.
func TestPlatforms(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	for platform := range strings.SplitSeq(*platforms, ",") {
		t.Run(platform, func(t *testing.T) {
			out, err := exec.CommandContext(t.Context(), "../../../scripts/platforms", platform).CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
		})
	}
}
