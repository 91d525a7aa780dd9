// Package control serves a lab's command language over HTTP, for `up` and `ctl`, and runs programs in any language with
// the lab's addresses in their environment.
//
//	s, err := control.Serve(l, control.Options{})
//	defer s.Close()
//	status, err := s.Run(ctx, control.Program{Args: []string{"pytest"}, Stdout: os.Stdout, Stderr: os.Stderr})
//
// The program then posts commands such as "kill master" to $REDISLAB_URL. Anyone who knows that URL controls the lab.
//
// The manual is lab/docs/LANGUAGES.md. It has the routes and their replies (lab/docs/LANGUAGES.md#the-http-api), and says which
// of a program's processes can outlive the lab (lab/docs/LANGUAGES.md#when-your-command-ends).
//
// The manual doesn't show this package's names, so it promises nothing.
package control
