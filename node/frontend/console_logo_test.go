package frontend_test

import (
	"bytes"
	"image"
	"image/png"
	"mime/multipart"
	"net/http"
	"regexp"
	"testing"

	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestUploadedLogoIsValidatedAndServed(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	admin := s.Login("anna", s.AddUser("anna", users.Administrator))
	upload := func(content []byte) webtest.Answer {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, err := form.CreateFormFile("logo", "logo.png")
		nodetest.Must(t, err)
		_, err = file.Write(content)
		nodetest.Must(t, err)
		nodetest.Must(t, form.Close())
		r, err := http.NewRequest(http.MethodPost, s.URL+"/administration/logo", &body)
		nodetest.Must(t, err)
		r.Header.Set("Content-Type", form.FormDataContentType())
		return s.Do(admin, r)
	}
	upload([]byte("<svg/>")).Want(t, http.StatusUnprocessableEntity, `id="logo-error"`, "not a PNG")
	var picture bytes.Buffer
	nodetest.Must(t, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 200, 200))))
	upload(picture.Bytes()).Want(t, http.StatusSeeOther)

	public := *s
	public.URL = s.Node.Status().Public
	source := regexp.MustCompile(`/assets/\w+/logo\.png`)
	path := source.FindString(public.Get(s.Browser(), "/en").Text)
	public.Get(s.Browser(), path).Want(t, http.StatusOK, "PNG")
	s.Get(admin, "/").Want(t, http.StatusOK, `<img src="`+path)

	s.Post(admin, "/administration/logo/remove").Want(t, http.StatusSeeOther)
	public.Get(s.Browser(), path).Want(t, http.StatusNotFound)
}
