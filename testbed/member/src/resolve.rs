// SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
// SPDX-License-Identifier: GPL-3.0-or-later

//! Connects to peers by name. The name is resolved for every connection, because a recreated pod has a new IP address.
//!
//! The C library's resolver needs shared libraries at run time, and the image contains only a static binary. As in the
//! C library, a name found in /etc/hosts (a pod's hostAliases) is not looked up in DNS.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use hickory_resolver::TokioResolver;
use hickory_resolver::config::ResolveHosts;
use tokio::net::TcpStream;

pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const QUERY_TIMEOUT: Duration = Duration::from_millis(500);

/// Connects to `host:port`. If `limit` is `None`, only the kernel's timeout applies.
pub async fn connect(address: &str, limit: Option<Duration>) -> io::Result<TcpStream> {
    let (host, port) = split_host_port(address)?;
    let attempt = async {
        let mut last_error = io::Error::new(io::ErrorKind::NotFound, format!("{host} has no address"));
        for ip in lookup(host).await? {
            match TcpStream::connect(SocketAddr::new(ip, port)).await {
                Ok(stream) => {
                    stream.set_nodelay(true)?;
                    return Ok(stream);
                }
                Err(error) => last_error = error,
            }
        }
        Err(last_error)
    };
    match limit {
        Some(limit) => tokio::time::timeout(limit, attempt).await.map_err(|_| io::ErrorKind::TimedOut)?,
        None => attempt.await,
    }
}

/// Reports whether the name is known to have no address. Returns false if the name server does not respond.
pub async fn has_no_address(address: &str) -> bool {
    let Ok((host, _)) = split_host_port(address) else { return false };
    lookup(host).await.is_err_and(|e| e.kind() == io::ErrorKind::NotFound)
}

/// Returns the IP address of this pod, or the host of `configured` if that is an IP address or the pod has none.
pub async fn own_ip(configured: &str) -> String {
    let host = split_host_port(configured).map_or(configured, |(host, _)| host);
    if host.parse::<IpAddr>().is_ok() {
        return host.into();
    }
    let hosts = tokio::fs::read_to_string("/etc/hosts").await.unwrap_or_default();
    let addresses = find_in_hosts_file(&hosts, &gethostname::gethostname().to_string_lossy());
    addresses.first().map_or(host.into(), IpAddr::to_string)
}

fn split_host_port(address: &str) -> io::Result<(&str, u16)> {
    let malformed = || io::Error::new(io::ErrorKind::InvalidInput, format!("{address} is not host:port"));
    let (host, port) = address.rsplit_once(':').ok_or_else(malformed)?;
    Ok((host, port.parse().map_err(|_| malformed())?))
}

async fn lookup(host: &str) -> io::Result<Vec<IpAddr>> {
    if let Ok(ip) = host.parse() {
        return Ok(vec![ip]);
    }
    let aliases = find_in_hosts_file(&tokio::fs::read_to_string("/etc/hosts").await.unwrap_or_default(), host);
    if !aliases.is_empty() {
        return Ok(aliases);
    }
    let lookup_error = |e: &dyn std::fmt::Display| io::Error::other(format!("{host}: {e}"));
    let mut builder = TokioResolver::builder_tokio().map_err(|e| lookup_error(&e))?;
    builder.options_mut().cache_size = 0;
    builder.options_mut().timeout = QUERY_TIMEOUT;
    // The resolver would query DNS with the search domains before it reads the hosts file.
    builder.options_mut().use_hosts_file = ResolveHosts::Never;
    let resolver = builder.build().map_err(|e| lookup_error(&e))?;
    let addresses = resolver.lookup_ip(host).await.map_err(|e| match e.is_no_records_found() || e.is_nx_domain() {
        true => io::Error::new(io::ErrorKind::NotFound, format!("{host} has no address")),
        false => lookup_error(&e),
    })?;
    Ok(addresses.iter().collect())
}

/// Returns the addresses of `host` in the text of a hosts file, in file order.
fn find_in_hosts_file(text: &str, host: &str) -> Vec<IpAddr> {
    let host = host.trim_end_matches('.');
    let lines = text.lines().map(|line| line.split('#').next().unwrap_or_default().split_whitespace());
    lines
        .filter_map(|mut words| {
            let ip = words.next()?.parse().ok()?;
            words.any(|name| name.eq_ignore_ascii_case(host)).then_some(ip)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOSTS: &str =
        "# comment\n127.0.0.1\tlocalhost\n10.0.0.7 pc-0.pc.prod.svc pc-0 # pc-1\n10.0.0.8 PC-0\nfe80::1%eth0 pc-0\n\n";

    #[test]
    fn hosts_file_lookup_returns_all_addresses_of_a_name() {
        let addresses = |host| find_in_hosts_file(HOSTS, host).iter().map(ToString::to_string).collect::<Vec<_>>();
        assert_eq!(addresses("pc-0.pc.prod.svc."), ["10.0.0.7"]);
        assert_eq!(addresses("pc-0"), ["10.0.0.7", "10.0.0.8"]);
        assert_eq!(addresses("pc-1"), [""; 0]);
        assert_eq!(addresses("pc"), [""; 0]);
    }

    #[tokio::test]
    async fn hosts_file_takes_precedence_over_dns() {
        assert!(lookup("localhost").await.unwrap().iter().all(IpAddr::is_loopback));
    }
}
