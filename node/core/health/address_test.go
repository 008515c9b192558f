package health_test

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

func TestCertificateWarnings(t *testing.T) {
	t.Parallel()
	n := nodetest.Opened(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), store.Options{Key: ledgertest.Key("alice")})
	const day = 24 * time.Hour
	issued := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		lifetime, age time.Duration
		want          string
	}{
		{90 * day, 61 * day, ""}, {90 * day, 70 * day, "certificate-expiring"}, {90 * day, 91 * day, "certificate-expired"},
		{6 * day, day, ""}, {6 * day, 5 * day, "certificate-expiring"},
	} {
		certificate := &health.AddressCertificate{
			Issued:  issued,
			Expires: issued.Add(c.lifetime),
			Renewal: &health.AddressProblem{Message: "port closed"},
		}
		status := &health.Status{Address: &health.Address{Certificate: certificate}}
		all := warningsAbout(t, "certificate", n, status, issued.Add(c.age))

		got := ""
		if len(all) == 1 && strings.HasSuffix(all[0].Message, "port closed") {
			got = all[0].Reason
		}
		if got != c.want || (c.want == "" && len(all) > 0) {
			t.Errorf("after %v of %v: %+v, want %q", c.age, c.lifetime, all, c.want)
		}
	}
}
