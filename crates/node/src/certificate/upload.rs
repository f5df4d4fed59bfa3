//! Finds a certificate, its chain and its key in the PEM files that an administrator uploads, in any order.

use rustls::crypto::ring::sign::any_supported_type;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tandem_protocol::error::ErrorBody;
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::setup::KeyedCertificate;

const CERTIFICATES_MAX: usize = 16;

tandem_protocol::errors! {
    certificate_not_pem(): BadRequest, "PFX, P7B and DER files cannot be used: download the certificate as PEM (often labelled Nginx), or convert a PFX file with: openssl pkcs12 -in site.pfx -nodes -out site.pem", "不支持 PFX、P7B 和 DER 文件：请下载 PEM 格式（通常标为 Nginx）的证书，或用以下命令转换 PFX 文件：openssl pkcs12 -in site.pfx -nodes -out site.pem";
    certificate_file_missing(): BadRequest, "no certificate was found: add the file that contains BEGIN CERTIFICATE", "未找到证书：请添加包含 BEGIN CERTIFICATE 的文件";
    certificate_file_damaged(): BadRequest, "a certificate is damaged or incomplete: download it again", "证书已损坏或不完整，请重新下载";
    certificate_chain_too_long(limit): TooLarge, "upload at most {limit} certificates", "最多上传 {limit} 张证书";
    certificate_key_missing(): BadRequest, "no private key was found: add the file that contains PRIVATE KEY", "未找到私钥：请添加包含 PRIVATE KEY 的文件";
    certificate_keys_differ(): BadRequest, "the files contain several private keys: upload only the one for this certificate", "文件中有多个私钥，请只上传此证书的私钥";
    certificate_key_encrypted(): BadRequest, "the private key has a password; remove it with: openssl pkey -in site.key -out plain.key", "私钥设有密码，请用以下命令去除：openssl pkey -in site.key -out plain.key";
    certificate_key_unsupported(): BadRequest, "the private key is damaged or not supported: use RSA with 2048 to 4096 bits, or ECDSA with P-256 or P-384", "私钥已损坏或不受支持：请使用 2048 至 4096 位的 RSA，或 P-256、P-384 的 ECDSA";
    certificate_key_wrong(): BadRequest, "the private key does not belong to the certificate", "私钥与证书不匹配";
    certificate_out_of_date(): BadRequest, "the certificate has expired: get a new one from its issuer", "证书已过期，请向颁发机构申请新证书";
    certificate_not_yet_valid(): BadRequest, "the certificate is not valid yet: check its start date and the server's clock", "证书尚未生效，请检查其生效日期和服务器时间";
    certificate_without_names(): BadRequest, "browsers would refuse this certificate, because it has no subject alternative name", "此证书没有使用者可选名称（SAN），浏览器会拒绝它";
}

/// The blocks whose label ends like this, without duplicates and whatever editors have added.
#[must_use]
pub fn blocks(text: &str, ending: &str) -> Vec<String> {
    let mut found = Vec::new();
    for block in text.split("-----BEGIN ").skip(1) {
        let mut parts = block.split("-----");
        let (label, body) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        let body = Vec::from_iter(body.split_whitespace()).join("\n");
        let pem = format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n");
        if label.ends_with(ending) && !found.contains(&pem) {
            found.push(pem);
        }
    }
    found
}

/// Reads the joined text of all files.
///
/// # Errors
/// What is wrong with them. It never quotes them.
pub fn read(text: &str, now_ms: u64) -> Result<KeyedCertificate, ErrorBody> {
    // PEM is ASCII, so this is all that UTF-16 needs.
    let text = text.replace('\0', "");
    let (pems, keys) = (blocks(&text, "CERTIFICATE"), blocks(&text, "PRIVATE KEY"));
    // 2 is the tag of an integer in DER.
    if (pems.is_empty() || keys.is_empty()) && (text.contains('\x02') || text.contains(" PKCS7-")) {
        return Err(certificate_not_pem());
    }
    if pems.is_empty() {
        return Err(certificate_file_missing());
    }
    if pems.len() > CERTIFICATES_MAX {
        return Err(certificate_chain_too_long(CERTIFICATES_MAX));
    }
    let key = only_key(&keys)?;
    let ders = pems.iter().map(|pem| CertificateDer::from_pem_slice(pem.as_bytes()).ok());
    let ders: Vec<_> = ders.collect::<Option<_>>().ok_or_else(certificate_file_damaged)?;
    let parsed = ders.iter().map(|der| Some(X509Certificate::from_der(der).ok()?.1));
    let parsed: Vec<_> = parsed.collect::<Option<_>>().ok_or_else(certificate_file_damaged)?;

    let keyed = |certificate| KeyedCertificate { certificate, key: key.to_owned() };
    let (leaf, identity) = (0..pems.len())
        .filter_map(|at| Some((at, keyed(pems[at].clone()).identity().ok()?)))
        .max_by_key(|(_, identity)| identity.expires_ms)
        .ok_or_else(certificate_key_wrong)?;
    if identity.expires_ms <= now_ms {
        return Err(certificate_out_of_date());
    }
    if identity.since_ms > now_ms {
        return Err(certificate_not_yet_valid());
    }
    if identity.names.is_empty() {
        return Err(certificate_without_names());
    }
    // All issuers are kept, because a cross-signed authority has several certificates.
    let (mut chain, mut done) = (vec![leaf], 0);
    while let Some(&issued) = chain.get(done) {
        let issuer = parsed[issued].issuer().to_string();
        let is_issuer = |at: &usize| parsed[*at].subject().to_string() == issuer;
        let more =
            Vec::from_iter((0..pems.len()).filter(|at| is_issuer(at) && !chain.contains(at)));
        chain.extend(more);
        done += 1;
    }
    Ok(keyed(chain.into_iter().map(|at| pems[at].as_str()).collect()))
}

fn only_key(keys: &[String]) -> Result<&str, ErrorBody> {
    match keys {
        [] => Err(certificate_key_missing()),
        [key] if key.contains("ENCRYPTED") => Err(certificate_key_encrypted()),
        [key] => match PrivateKeyDer::from_pem_slice(key.as_bytes()) {
            Ok(der) if any_supported_type(&der).is_ok() => Ok(key),
            Ok(_) | Err(_) => Err(certificate_key_unsupported()),
        },
        _ => Err(certificate_keys_differ()),
    }
}
