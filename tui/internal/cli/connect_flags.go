package cli

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"redislab/lab/collect"
	"redislab/lab/say"
)

// connectFlags say how collect and watch reach live nodes. Those for TLS have redis-cli's names.
type connectFlags struct {
	sentinelUser           string
	caCert, cert, key, sni string
	insecure, only         bool
	timeout                time.Duration
}

func (f *connectFlags) addTo(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&f.only, "only", false, "ask only this node, and dial no other address")
	flags.DurationVar(&f.timeout, "timeout", collect.DefaultTimeout, "how long a node may take to connect, and then to answer")
	flags.StringVar(&f.sentinelUser, "sentinel-user", "", "the ACL `USER` for the password in $"+collect.SentinelPasswordVariable)
	flags.StringVar(&f.caCert, "cacert", "", "trust the authority in `FILE` instead of the system's")
	flags.StringVar(&f.cert, "cert", "", "the client's certificate `FILE`")
	flags.StringVar(&f.key, "key", "", "the client's private key `FILE` (default: in the file of --cert)")
	flags.StringVar(&f.sni, "sni", "", "expect `NAME` in every node's certificate (default: the host that is dialed)")
	flags.BoolVar(&f.insecure, "insecure", false, "don't verify the nodes' certificates")
}

// apply adds the flags and the environment's passwords to o. The flags for TLS need an o.TLS.
func (f connectFlags) apply(o *collect.Options) error {
	o.SentinelLogin = collect.Login{User: f.sentinelUser, Password: os.Getenv(collect.SentinelPasswordVariable)}
	o.Timeout, o.OnlyFirst, o.MasterPasswords = f.timeout, f.only, masterPasswords()
	switch {
	case f.timeout <= 0:
		return say.Errorf("--timeout must be above 0, such as 5s", "--timeout 必须大于 0，例如 5s")
	case f.sentinelUser != "" && o.SentinelLogin.Password == "":
		return say.Errorf("--sentinel-user needs a password in %s", "--sentinel-user 需要 %s 里的密码", collect.SentinelPasswordVariable)
	case f.key != "" && f.cert == "":
		return say.Errorf("--key needs --cert", "--key 需要和 --cert 一起使用")
	case o.TLS != nil:
		return f.configureTLS(o.TLS)
	case f.caCert+f.cert+f.key+f.sni != "" || f.insecure:
		return say.Errorf("the flags for TLS need a URL that begins with rediss://", "TLS 选项要求 URL 以 rediss:// 开头")
	}
	return nil
}

func masterPasswords() map[string]string {
	passwords := map[string]string{}
	for _, variable := range os.Environ() {
		name, password, _ := strings.Cut(variable, "=")
		master, ok := strings.CutPrefix(name, collect.MasterPasswordPrefix)
		if ok && password != "" {
			passwords[master] = password
		}
	}
	return passwords
}

func (f connectFlags) configureTLS(config *tls.Config) error {
	config.ServerName, config.InsecureSkipVerify = f.sni, f.insecure
	if f.caCert != "" {
		text, err := os.ReadFile(f.caCert)
		if err != nil {
			return say.Errorf("cannot read --cacert: %w", "无法读取 --cacert：%w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(text) {
			return say.Errorf("%s has no certificate in PEM format", "%s 里没有 PEM 格式的证书", f.caCert)
		}
	}
	if f.cert != "" {
		pair, err := tls.LoadX509KeyPair(f.cert, cmp.Or(f.key, f.cert))
		if err != nil {
			return say.Errorf("cannot use --cert and --key: %w", "无法使用 --cert 和 --key：%w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return nil
}
