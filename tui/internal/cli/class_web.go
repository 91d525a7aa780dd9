package cli

import (
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/base/output"
	"redislab/lab/say"
	"redislab/tui/internal/class/serve"
	"redislab/tui/internal/class/teacher"
)

// startWebPage starts the web page if --web asks for it, and returns the function that ends it.
func (c *classroom) startWebPage() (end func(), err error) {
	if c.webAddrFlag == "" {
		return func() {}, nil
	}
	password, err := c.webPassword()
	if err != nil {
		return nil, err
	}
	if password == c.login.Password {
		return nil, asUsageError(say.Errorf("%s has the students' password: give the web page its own", "%s 里是学生的密码：请给网页另设一个密码", c.webPasswordFile))
	}
	l, err := net.Listen("tcp", c.webAddrFlag)
	if err != nil {
		return nil, say.Errorf("the web page: %w; give --web a free address, such as 127.0.0.1:8081", "网页：%w；请给 --web 一个空闲的地址，例如 127.0.0.1:8081", err)
	}
	c.webAddr = l.Addr().(*net.TCPAddr)
	server := &http.Server{
		Handler:     teacher.NewWebPage(c.roster, kit.Lang(c.lang), password),
		ReadTimeout: 30 * time.Second, WriteTimeout: 30 * time.Second,
		ErrorLog: log.New(io.Discard, "", 0), // it would write over the teacher's screen
	}
	go func() { _ = server.Serve(l) }() // the page itself says when it gets no answer
	return func() { _ = server.Close() }, nil
}

// webPassword reads the page's password. Unless the teacher has named a file, the first class makes one up.
func (c *classroom) webPassword() (string, error) {
	if c.webPasswordFile == "" {
		c.webPasswordFile = filepath.Join(c.stateDir, "web_password")
		if info, err := os.Stat(c.webPasswordFile); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 { // a full disk may have left it empty
			password := strings.ToLower(rand.Text()[:12])
			if err := output.Replace(c.webPasswordFile, []byte(password+"\n"), 0o600); err != nil {
				return "", say.Errorf("the web page's password can't be saved: %w; give your own with --web-password-file",
					"无法保存网页密码：%w；请用 --web-password-file 指定密码文件", err)
			}
			return password, nil
		}
	}
	return serve.ReadPassword(c.webPasswordFile)
}
