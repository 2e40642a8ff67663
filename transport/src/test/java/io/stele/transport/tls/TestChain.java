package io.stele.transport.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Generates the chain that a row of {@code certificates.txt} describes. */
record TestChain(String trustedPem, CertificateFiles files) {
    private static final BouncyCastleProvider SIGNER = new BouncyCastleProvider();
    private static final ASN1ObjectIdentifier UPN = new ASN1ObjectIdentifier("1.3.6.1.4.1.311.20.2.3");
    private static final Map<String, KeyPair> KEYS = new HashMap<>();
    private static final Map<String, Integer> NAME_KINDS = Map.of("email", 1, "dns", 2, "dir", 4, "uri", 6, "ip", 7);
    private static final Map<String, Integer> KEY_USAGES = Map.of(
            "sign", KeyUsage.digitalSignature,
            "encipher", KeyUsage.keyEncipherment | KeyUsage.dataEncipherment,
            "agree", KeyUsage.keyAgreement,
            "certSign", KeyUsage.keyCertSign);
    private static final Map<String, KeyPurposeId> PURPOSES = Map.of(
            "client", KeyPurposeId.id_kp_clientAuth,
            "server", KeyPurposeId.id_kp_serverAuth,
            "email", KeyPurposeId.id_kp_emailProtection,
            "any", KeyPurposeId.anyExtendedKeyUsage);

    static TestChain generate(Path directory, String id, String row)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        String[] descriptions = row.split(">", -1);
        List<String> sent = new ArrayList<>();
        String trusted = "";
        X500Name issuer = null;
        KeyPair issuerKeys = null;
        Map<String, String> options = Map.of();
        for (int i = 0; i < descriptions.length; i++) {
            options = options(descriptions[i]);
            X500Name subject = new X500Name(options.getOrDefault("subject", "CN=" + id + "-" + i));
            KeyPair keys = keys(options.getOrDefault("key", "secp256r1"), i);
            KeyPair signing = i == 0 ? keys : options.containsKey("forged") ? keys("secp256r1", -1) : issuerKeys;
            if (i < descriptions.length - 1) {
                options.putIfAbsent("ca", "");
            }
            String pem = sign(i == 0 ? subject : issuer, signing, subject, keys, options);
            if (options.containsKey("trusted") || (i == 0 && !options.containsKey("untrusted"))) {
                trusted += pem;
            }
            if (options.containsKey("sent")
                    || i == descriptions.length - 1
                    || (i > 0 && !options.containsKey("unsent"))) {
                sent.add(0, pem);
            }
            issuer = subject;
            issuerKeys = keys;
        }
        if (options.containsKey("shuffled")) {
            Collections.reverse(sent.subList(1, sent.size()));
        }
        CertificateFiles files = CertificateFiles.named(directory, id);
        Files.writeString(files.certFile(), String.join("", sent));
        Files.writeString(
                files.keyFile(), pem("PRIVATE KEY", issuerKeys.getPrivate().getEncoded()));
        return new TestChain(trusted, files);
    }

    private static Map<String, String> options(String description) {
        Map<String, String> options = new HashMap<>();
        for (String option : description.trim().split(" +", -1)) {
            String[] parts = option.split("=", 2);
            options.put(parts[0], parts.length == 1 ? "" : parts[1]);
        }
        return options;
    }

    private static String sign(
            X500Name issuer, KeyPair signing, X500Name subject, KeyPair keys, Map<String, String> options)
            throws IOException, OperatorCreationException {
        Instant start = Instant.now().plus(Duration.ofDays(Long.parseLong(options.getOrDefault("from", "-1"))));
        Date from = Date.from(start);
        Date to = Date.from(start.plus(Duration.ofDays(2)));
        BigInteger serial = new BigInteger(options.getOrDefault("serial", "7"));
        String algorithm = switch (signing.getPublic().getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
        JcaContentSignerBuilder signerBuilder =
                new JcaContentSignerBuilder(options.getOrDefault("signature", algorithm));
        ContentSigner signer = (options.containsKey("signature") ? signerBuilder.setProvider(SIGNER) : signerBuilder)
                .build(signing.getPrivate());
        if (options.containsKey("v1")) {
            return pem(
                    "CERTIFICATE",
                    new JcaX509v1CertificateBuilder(issuer, serial, from, to, subject, keys.getPublic())
                            .build(signer)
                            .getEncoded());
        }
        boolean hasIssuer = issuer.getRDNs().length > 0;
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                hasIssuer ? issuer : new X500Name("O=none"), serial, from, to, subject, keys.getPublic());
        for (Map.Entry<String, String> option : options.entrySet()) {
            extend(builder, option.getKey().replace("!", ""), option.getKey().endsWith("!"), option.getValue());
        }
        byte[] encoded = builder.build(signer).getEncoded();
        return pem("CERTIFICATE", hasIssuer ? encoded : withoutIssuer(encoded, signer));
    }

    /** The library refuses to build such a certificate. */
    private static byte[] withoutIssuer(byte[] encoded, ContentSigner signer) throws IOException {
        ASN1Encodable[] parts = ASN1Sequence.getInstance(encoded).toArray();
        ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
        fields[3] = new DERSequence();
        parts[0] = new DERSequence(fields);
        signer.getOutputStream().write(parts[0].toASN1Primitive().getEncoded());
        parts[2] = new DERBitString(signer.getSignature());
        return new DERSequence(parts).getEncoded();
    }

    private static void extend(X509v3CertificateBuilder to, String name, boolean isCritical, String value)
            throws IOException {
        List<String> items = List.of(value.split(",", -1));
        switch (name) {
            case "ca" -> {
                if (!value.equals("absent")) {
                    to.addExtension(
                            Extension.basicConstraints,
                            true,
                            value.matches("\\d+")
                                    ? new BasicConstraints(Integer.parseInt(value))
                                    : new BasicConstraints(value.isEmpty()));
                }
            }
            case "usage" ->
                to.addExtension(
                        Extension.keyUsage,
                        isCritical,
                        new KeyUsage(items.stream().mapToInt(KEY_USAGES::get).sum()));
            case "purpose" ->
                to.addExtension(
                        Extension.extendedKeyUsage,
                        isCritical,
                        sequence(items.stream().map(PURPOSES::get)));
            case "san" ->
                to.addExtension(
                        Extension.subjectAlternativeName,
                        isCritical,
                        new GeneralNames(items.stream().map(TestChain::name).toArray(GeneralName[]::new)));
            case "permit", "exclude" -> {
                GeneralSubtree[] trees = items.stream()
                        .map(TestChain::name)
                        .map(GeneralSubtree::new)
                        .toArray(GeneralSubtree[]::new);
                to.addExtension(
                        Extension.nameConstraints,
                        isCritical,
                        name.equals("permit") ? new NameConstraints(trees, null) : new NameConstraints(null, trees));
            }
            case "policy" ->
                to.addExtension(
                        Extension.certificatePolicies,
                        isCritical,
                        sequence(items.stream().map(ASN1ObjectIdentifier::new).map(DERSequence::new)));
            case "map" ->
                to.addExtension(
                        Extension.policyMappings,
                        isCritical,
                        new DERSequence(sequence(items.stream().map(ASN1ObjectIdentifier::new))));
            case "requirePolicy" ->
                to.addExtension(
                        Extension.policyConstraints,
                        isCritical,
                        new org.bouncycastle.asn1.x509.PolicyConstraints(new BigInteger(value), null));
            case "inhibitAny" ->
                to.addExtension(Extension.inhibitAnyPolicy, isCritical, new ASN1Integer(new BigInteger(value)));
            case "netscapeServer" ->
                to.addExtension(
                        MiscObjectIdentifiers.netscapeCertType,
                        isCritical,
                        new NetscapeCertType(NetscapeCertType.sslServer));
            case "unknown" -> to.addExtension(new ASN1ObjectIdentifier("1.2.3.4"), isCritical, DERNull.INSTANCE);
            default -> {} // not an extension
        }
    }

    private static DERSequence sequence(Stream<? extends ASN1Encodable> elements) {
        return new DERSequence(elements.toArray(ASN1Encodable[]::new));
    }

    private static GeneralName name(String text) {
        String[] parts = text.split(":", 2);
        ASN1Encodable value = new DERTaggedObject(0, new DERUTF8String(parts[1]));
        return switch (parts[0]) {
            case "upn" -> new GeneralName(GeneralName.otherName, sequence(Stream.of(UPN, value)));
            case "other" ->
                new GeneralName(GeneralName.otherName, sequence(Stream.of(new ASN1ObjectIdentifier("1.2.3"), value)));
            case "x400" -> new GeneralName(GeneralName.x400Address, new DERSequence(new DERSequence()));
            case "edi" ->
                new GeneralName(
                        GeneralName.ediPartyName, new DERSequence(new DERTaggedObject(1, new DERUTF8String(parts[1]))));
            case "rid" -> new GeneralName(GeneralName.registeredID, parts[1]);
            default -> new GeneralName(NAME_KINDS.get(parts[0]), parts[1]);
        };
    }

    /** Rows share keys, as generating them is slow. */
    private static KeyPair keys(String type, int depth) throws GeneralSecurityException {
        String id = type + "/" + depth;
        if (!KEYS.containsKey(id)) {
            KeyPairGenerator generator =
                    KeyPairGenerator.getInstance(type.startsWith("rsa") ? "RSA" : type.startsWith("sec") ? "EC" : type);
            if (type.startsWith("rsa")) {
                generator.initialize(Integer.parseInt(type.substring(3)));
            } else if (type.startsWith("sec")) {
                generator.initialize(new ECGenParameterSpec(type));
            }
            KEYS.put(id, generator.generateKeyPair());
        }
        return KEYS.get(id);
    }

    private static String pem(String type, byte[] der) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + type
                + "-----\n";
    }
}
