CREATE TABLE leasehold_fence (name varbinary(1024) PRIMARY KEY, token bigint NOT NULL, uses bigint NOT NULL) ENGINE=InnoDB;
INSERT INTO leasehold_fence VALUES ('team''s/released', 1, 5), ('team''s/released-ahead', 9000000, 1);
