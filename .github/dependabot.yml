version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # These modules choose their versions on purpose: the oldest supported, or those of a Spring Boot.
    exclude-paths:
      - clients/integrations/**
      - clients/java-core/**
      - libs/api/**
      - libs/raft-proto/**
      - tests/client/beside/**
    groups:
      libraries:
        update-types: [minor, patch]
        # Each of these gets a pull request of its own; see docs/internals/upgrading-libraries.md.
        exclude-patterns: ["com.alipay.sofa:*", "com.google.protobuf:*", "io.grpc:*", "org.rocksdb:*"]
    # The integrations and the test kit compile against the oldest versions that they support.
    ignore:
      - dependency-name: "net.javacrumbs.shedlock:*"
      - dependency-name: "org.junit*"
      - dependency-name: "org.liquibase:*"
      - dependency-name: "org.springframework*"
      - dependency-name: "org.testcontainers:*"

  - package-ecosystem: npm
    directory: /clients/node
    schedule:
      interval: monthly
    groups:
      tools:
        patterns: ["*"]
    ignore:
      - dependency-name: "@types/node" # follows the oldest supported Node
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directories: [/, "/.github/actions/*"]
    schedule:
      interval: monthly
