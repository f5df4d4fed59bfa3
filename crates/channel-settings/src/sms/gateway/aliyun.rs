//! Aliyun's signature of a request, version 3 (ACS3-HMAC-SHA256). Knows no action: those are headers of the settings.

use std::collections::BTreeMap;

use hmac::{Hmac, KeyInit, Mac};
use jiff::Timestamp;
use reqwest::Request;
use reqwest::header::InvalidHeaderValue;
use sha2::{Digest, Sha256};

use super::escaped;

/// Adds the headers that prove it, by the id and the secret of an AccessKey.
pub(super) fn sign(
    request: &mut Request,
    (id, secret): (&str, &str),
    now: Timestamp,
    nonce: u128,
) -> Result<(), InvalidHeaderValue> {
    let body = hex::encode(Sha256::digest(
        request.body().and_then(|it| it.as_bytes()).unwrap_or_default(),
    ));
    for (name, value) in [
        ("host", request.url().authority().to_owned()),
        ("x-acs-content-sha256", body.clone()),
        ("x-acs-date", now.strftime("%Y-%m-%dT%H:%M:%SZ").to_string()),
        ("x-acs-signature-nonce", format!("{nonce:x}")),
    ] {
        request.headers_mut().insert(name, value.parse()?);
    }
    let headers = request.headers().iter().map(|(name, value)| (name.as_str(), value.as_bytes()));
    let headers: BTreeMap<_, _> = headers
        .filter(|(name, _)| matches!(*name, "host" | "content-type") || name.starts_with("x-acs-"))
        .map(|(name, value)| (name, String::from_utf8_lossy(value)))
        .collect();
    let lines: String = headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
    let names = headers.into_keys().collect::<Vec<_>>().join(";");
    let query: BTreeMap<_, _> = request.url().query_pairs().collect();
    let query = query.iter().map(|(name, value)| format!("{}={}", escaped(name), escaped(value)));
    let query = query.collect::<Vec<_>>().join("&");
    let whole = [request.method().as_str(), request.url().path(), &query, &lines, &names, &body];
    let mut mac =
        Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC takes a key of any length");
    mac.update(
        format!("ACS3-HMAC-SHA256\n{}", hex::encode(Sha256::digest(whole.join("\n")))).as_bytes(),
    );
    let signature = hex::encode(mac.finalize().into_bytes());
    let proof =
        format!("ACS3-HMAC-SHA256 Credential={id},SignedHeaders={names},Signature={signature}");
    request.headers_mut().insert("authorization", proof.parse()?);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected value is what `getAuthorization` of Aliyun's package `@alicloud/openapi-util` gives.
    #[test]
    fn the_signature_is_that_of_aliyuns_own_library() {
        let url = "https://dysmsapi.aliyuncs.com/?SignName=热线 *~&PhoneNumbers=13800138000";
        let mut request = Request::new(reqwest::Method::GET, url.parse().unwrap());
        request.headers_mut().insert("x-acs-action", "SendSms".parse().unwrap());
        request.headers_mut().insert("accept", "application/json".parse().unwrap());
        sign(&mut request, ("id", "key"), "2027-01-15T08:00:00Z".parse().unwrap(), 7).unwrap();
        let proof = "ACS3-HMAC-SHA256 Credential=id,\
            SignedHeaders=host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce,\
            Signature=1f516d3ce4bf7827d620dd7b8b1b37d5deca571c25e8e18b7fc02e0144f8a001";
        assert_eq!(request.headers()["authorization"], proof);
    }
}
