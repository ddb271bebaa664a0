# Scrape targets and alert rules for the Prometheus of a compose cluster.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: leasehold
    file_sd_configs:
      - files:
          - members.yml
    relabel_configs:
      # Label each instance with the member's name, which is more useful than its address.
      - source_labels: [__address__]
        regex: "([^:]+):.*"
        target_label: instance
