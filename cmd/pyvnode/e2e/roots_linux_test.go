package e2e

import (
	"crypto/x509"
	"os"
	"os/exec"
	"testing"
)

// TestFallbackRoots checks that ACME and SMTP have CA roots on a system without any, such as the
// container image. Go loads the roots once per process, so the test runs itself in a new one.
func TestFallbackRoots(t *testing.T) {
	t.Parallel()
	if os.Getenv("SSL_CERT_FILE") != os.DevNull {
		cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^TestFallbackRoots$")
		cmd.Env = append(os.Environ(), "SSL_CERT_FILE="+os.DevNull, "SSL_CERT_DIR="+t.TempDir())
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		t.Fatal(err)
	}
	if roots.Equal(x509.NewCertPool()) {
		t.Error("the program has no root certificates of its own")
	}
}
