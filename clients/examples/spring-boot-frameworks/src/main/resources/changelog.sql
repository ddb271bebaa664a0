--liquibase formatted sql

--changeset orders:1
CREATE TABLE report (id INT PRIMARY KEY, fence BIGINT NOT NULL);
