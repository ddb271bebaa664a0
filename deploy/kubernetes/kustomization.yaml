# Three members that require a client certificate and a user: kubectl apply -k deploy/kubernetes
#
# The members share one certificate, which they read from the secret leasehold-tls, in the format that cert-manager
# writes. The first users are added with the certificate of the user root, from the secret leasehold-root. To create
# both secrets:
#
#   leasectl cert init
#   leasectl cert member leasehold {leasehold-{0,1,2}.leasehold,leasehold,leasehold-client}{,.NAMESPACE.svc}
#   leasectl cert client root
#   kubectl create secret generic leasehold-tls --from-file=ca.crt=certs/ca.pem \
#     --from-file=tls.crt=certs/leasehold.pem --from-file=tls.key=certs/leasehold.key
#   kubectl create secret generic leasehold-root --from-file=ca.crt=certs/ca.pem \
#     --from-file=tls.crt=certs/root.pem --from-file=tls.key=certs/root.key
#
# Replace NAMESPACE with the members' namespace; docs/run/security.md has the details. Apply rollout-guard.yaml first.
#
# To use another image: kustomize edit set image leasehold=registry.example/leasehold:0.7.0
resources:
  - leasehold.yaml
  - users.yaml
patches:
  - path: tls.yaml
