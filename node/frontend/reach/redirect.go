package reach

import (
	"log/slog"
	"net"
	"net/http"
	"net/url"

	"pyvnode/node/frontend/web"
)

// openRedirect sends visitors who typed the site's name without "https://" to the site. It returns
// nil if port 80 cannot be opened, or if the site has a port that they would have to type.
func (c *Config) openRedirect(site *url.URL, beside *net.TCPAddr, log *slog.Logger) *endpoint {
	at := c.redirectListen
	if at == "" {
		if portOf(site) != "443" {
			return nil
		}
		at = net.JoinHostPort(beside.IP.String(), "80")
	}
	l, failure := listenFirst([]string{at})
	if failure != nil {
		log.Info("plain HTTP is not redirected to HTTPS", "error", failure.Detail)
		return nil
	}

	e := &endpoint{listener: l}
	e.http = web.NewHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		to := url.URL{Scheme: site.Scheme, Host: site.Host, Path: r.URL.Path, RawQuery: r.URL.RawQuery}
		w.Header().Set("Connection", "close")
		http.Redirect(w, r, to.String(), http.StatusFound) // not permanent, since the address can change
	}), log)
	e.serve(log)
	return e
}
