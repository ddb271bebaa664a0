package io.leasehold.tls;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import javax.crypto.KeyAgreement;

/** Reads the keys that sign and verify tokens, in every form that etcd takes. Stateless. */
public final class SigningKeys {
  private SigningKeys() {}

  /** Reads a key in the form of PKCS #8, PKCS #1 or SEC 1. */
  public static PrivateKey privateKey(Path file) throws TlsException {
    return PrivateKeys.parse(file, FileContents.read(List.of(file)).text(file));
  }

  /** Reads a public key, also in the form of PKCS #1, or the key of a certificate. */
  public static PublicKey publicKey(Path file) throws TlsException {
    String text = FileContents.read(List.of(file)).text(file);
    for (PemBlock block : PemBlock.listOf(file, text)) {
      if (block.type().endsWith("CERTIFICATE")) {
        return Certificates.parse(file, text).get(0).getPublicKey();
      } else if (block.type().equals("PUBLIC KEY")) {
        return decode(file, block.content());
      } else if (block.type().equals("RSA PUBLIC KEY")) {
        byte[] algorithm = Der.sequence(Der.identifier(PrivateKeys.RSA), Der.nothing());
        return decode(file, Der.sequence(algorithm, Der.bits(0, block.content())));
      }
    }
    throw new TlsException(
        file
            + ": contains no public key or certificate; to extract the public key from a private key, use openssl pkey -pubout");
  }

  private static PublicKey decode(Path file, byte[] encoded) throws TlsException {
    try {
      try {
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException e) {
        return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(encoded));
      }
    } catch (GeneralSecurityException e) {
      throw new TlsException(file + ": the public key cannot be read; use an RSA or EC key");
    }
  }

  /** Returns whether two keys are a pair. */
  public static boolean match(PrivateKey key, PublicKey other) {
    return PrivateKeys.match(key, other);
  }

  /** Returns the public key of the private key in a file. */
  public static PublicKey publicKeyOf(Path file) throws TlsException {
    PrivateKey key = privateKey(file);
    try {
      if (key instanceof RSAPrivateCrtKey rsa) {
        return KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
      } else if (key instanceof ECPrivateKey ec) {
        return publicKeyOf(ec);
      }
    } catch (GeneralSecurityException e) {
      throw new TlsException(file + ": its public key cannot be derived: " + e.getMessage());
    }
    throw new TlsException(file + ": its public key cannot be derived; use an RSA or EC key");
  }

  /** The JDK multiplies the generator only in a key agreement, which yields x but not y. */
  private static PublicKey publicKeyOf(ECPrivateKey key) throws GeneralSecurityException {
    ECParameterSpec parameters = key.getParams();
    KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
    agreement.init(key);
    agreement.doPhase(point(parameters.getGenerator(), parameters), true);
    BigInteger x = new BigInteger(1, agreement.generateSecret());
    EllipticCurve curve = parameters.getCurve();
    BigInteger p = ((ECFieldFp) curve.getField()).getP();
    BigInteger square = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
    // A square root, since p is 3 modulo 4 on NIST's curves.
    BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
    PublicKey first = point(new ECPoint(x, y), parameters);
    return match(key, first) ? first : point(new ECPoint(x, p.subtract(y)), parameters);
  }

  private static PublicKey point(ECPoint point, ECParameterSpec parameters)
      throws GeneralSecurityException {
    return KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(point, parameters));
  }
}
